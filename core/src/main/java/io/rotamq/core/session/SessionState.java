package io.rotamq.core.session;

import io.rotamq.core.durable.SessionRecord;
import io.rotamq.core.durable.SessionRecord.Custody;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.trace.MatchedSubscription;
import io.rotamq.core.trace.Tracer;
import io.rotamq.core.trace.hook.SessionTrace;
import io.rotamq.mqtt.Will;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What of a session outlives its connection, and if it is durable the process: a state machine that
 * only a {@link Change} moves. {@link Handlers} decide, {@link #execute} writes and replays, and
 * recovery replays what was written. Owned by the session's shard.
 *
 * <p>A change is replayed when its records are in the journal. It is the reply that waits for their
 * commit.
 */
public final class SessionState {
    final SubscriptionBook subscriptions;
    final Inflight inflight;
    final SendQueue queue;
    final Diary diary;

    /** Identifiers of the client's QoS 2 publishes that wait for their PUBREL. */
    final BitSet inbound = new BitSet();

    private final Session session;
    private final SessionPort port;
    private final Tracer tracer;
    private final int clientHash;
    private SessionRecord record;

    SessionState(Session session, SessionPort port, SubscriptionBook subscriptions) {
        this.session = session;
        this.port = port;
        this.tracer = port.meter().tracer();
        this.clientHash = session.clientId().hashCode();
        this.subscriptions = subscriptions;
        this.inflight = new Inflight(port.memory());
        this.queue = new SendQueue(port.settings().sessions(), port.memory());
        this.diary = new Diary(port.archive());
        this.record = new SessionRecord(0, session.clientId(), 0, SessionRecord.CONNECTED, null);
    }

    /** Carries out a decision; returns its reply. */
    <R> R execute(Decision<R> decision) {
        Change change = decision.change();
        if (change != null) {
            execute(change);
        }
        return decision.reply();
    }

    void execute(Change change) {
        change.write(diary);
        replay(change);
    }

    /**
     * By itself for what is written already, or is executed later with the records that it rests
     * on.
     */
    void replay(Change change) {
        change.replay(this);
    }

    void describe(SessionRecord next) {
        SessionRecord before = record;
        record = next;
        if (next.id() != before.id()) {
            diary.open(next.id());
            port.durableBegins();
        }
        if (next.expiry() != before.expiry()) {
            session.expiryChanged();
        }
    }

    /** How the session is; its number is 0 unless it is durable. */
    public SessionRecord record() {
        return record;
    }

    /**
     * CONNECT, with a Session Expiry Interval in seconds. A session that is durable stays so to its
     * end, which may be near now.
     */
    public void connected(long expiry, @Nullable Will will) {
        execute(Handlers.describe(this, expiry, SessionRecord.CONNECTED, will, record.custody()));
    }

    /** Sets the user that the next description of the session records. */
    void username(@Nullable String name) {
        record = record.withUsername(name);
    }

    /** DISCONNECT with another Session Expiry Interval, in seconds. */
    public void expiry(long seconds) {
        execute(Handlers.describe(this, seconds, record.away(), record.will(), record.custody()));
    }

    /**
     * The client of a session with an expiry is gone.
     *
     * @param since milliseconds of the wall clock
     * @param will that is still to be published
     */
    public void away(long since, @Nullable Will will) {
        execute(Handlers.describe(this, record.expiry(), since, will, record.custody()));
    }

    /** The will that is still to be published is this, or none. */
    public void will(@Nullable Will will) {
        if (!Objects.equals(will, record.will())) {
            custody(record.custody(), will);
        }
    }

    void custody(Custody custody, @Nullable Will will) {
        execute(Handlers.describe(this, record.expiry(), record.away(), will, custody));
    }

    /** Whether a QoS 2 publish of the client with that identifier waits for its PUBREL. */
    public boolean owns(int packetId) {
        return inbound.get(packetId);
    }

    /**
     * A message is the broker's [MQTT-4.3.3-10]; its record is in the store, or {@linkplain
     * #recordOwned follows}.
     */
    public void own(int packetId) {
        replay(new Change.Owned(packetId, true));
    }

    /** It is not: the message could not be stored. */
    public void disown(int packetId) {
        replay(new Change.Owned(packetId, false));
    }

    /** Writes down that the message is the broker's, together with the message. */
    public void recordOwned(int packetId) {
        execute(new Change.Owned(packetId, true));
    }

    /** PUBREL [MQTT-4.3.3-11]; false if there is no such message. */
    public boolean release(int packetId) {
        return execute(Handlers.pubrel(this, packetId));
    }

    /** After its end: nothing is left of it in the store. */
    public void erase() {
        execute(new Change.Erased());
    }

    /** The subscriptions that a grant was made of, in its order. */
    public List<MatchedSubscription> subscriptionsOf(Grant grant) {
        return subscriptions.describe(grant);
    }

    /** Whether a trace may want this session's events about the message. */
    boolean isTraced(Message message) {
        return tracer.mayWatch(message, clientHash) && tracer.watches(message, session.clientId());
    }

    SessionTrace trace(Message message, Grant grant, @Nullable Member member) {
        return new SessionTrace(
                tracer,
                session.clientId(),
                message,
                grant,
                subscriptionsOf(grant),
                member == null ? null : member.group().toString());
    }

    SessionTrace trace(Outbound outbound) {
        return trace(outbound.message, outbound.grant, outbound.member);
    }

    /** Any trace needs it, to label the message's next delivery as a redispatch. */
    void traceReturn(Outbound outbound, String reason) {
        if (tracer.isOn()) {
            trace(outbound).returned(outbound.packetId, reason);
        }
    }
}
