package io.rotamq.core.session;

import io.rotamq.core.admin.trace.MatchedSubscription;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.admin.trace.hook.SessionTrace;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.store.AnsweredPublishes;
import io.rotamq.core.store.InboundRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a session that outlasts its connection and, if it is durable, a restart. It is a
 * state machine that only a {@link SessionChange} alters: {@link SessionCommands} decide, {@link
 * #execute} writes and applies the change, and recovery replays what was written. Owned by the
 * session's shard.
 *
 * <p>A change takes effect as soon as its records are in the journal; only the reply to the client
 * waits for their commit.
 */
public final class SessionState {
    final SessionSubscriptions subscriptions;
    final InflightTable inflight;
    final SendQueue queue;
    final SessionRecordWriter writer;

    /**
     * Identifiers of the client's QoS 2 publishes that wait for their PUBREL; created by the first.
     */
    private @Nullable BitSet inbound;

    /** Null until it is stored. */
    private @Nullable AnsweredPublishes answered;

    /** In memory only; see {@link #wasDeniedGroup}. */
    boolean deniedGroup;

    private final Session session;
    private final SessionPort port;
    private final Tracer tracer;
    private final int clientHash;
    private SessionRecord record;

    SessionState(Session session, SessionPort port, SessionSubscriptions subscriptions) {
        this.session = session;
        this.port = port;
        this.tracer = port.meter().tracer();
        this.clientHash = session.clientId().hashCode();
        this.subscriptions = subscriptions;
        this.inflight = new InflightTable(port.memory());
        this.queue = new SendQueue(port.settings().sessions(), port.memory());
        this.writer = new SessionRecordWriter(port.messageStore());
        this.record = new SessionRecord(0, session.clientId(), 0, SessionRecord.CONNECTED, null);
    }

    /** Executes a command's change, and returns its reply. */
    <R> R execute(CommandResult<R> decision) {
        SessionChange change = decision.change();
        if (change != null) {
            execute(change);
        }
        return decision.reply();
    }

    void execute(SessionChange change) {
        change.write(writer);
        apply(change);
    }

    /**
     * Applies a change without writing it: it is stored already, or is executed later with the
     * records that it depends on.
     */
    void apply(SessionChange change) {
        change.apply(this);
    }

    void apply(SessionChange.Unstored change, InflightDelivery delivery) {
        change.apply(this, delivery);
    }

    void update(SessionRecord next) {
        SessionRecord before = record;
        record = next;
        if (next.id() != before.id()) {
            writer.open(next.id());
            port.durableSessionStarted();
        }
        if (next.expiry() != before.expiry()) {
            session.expiryChanged();
        }
    }

    /** The current session record; its id is 0 unless the session is durable. */
    public SessionRecord record() {
        return record;
    }

    /** The size of the small messages in flight, which {@link Session#heldBytes} leaves out. */
    public long unchargedBytes() {
        return inflight.unchargedBytes();
    }

    /** The next message to be acknowledged or sent; null if memory holds none. */
    public @Nullable Message oldest() {
        InflightDelivery sent = inflight.first();
        if (sent != null) {
            return sent.message;
        }
        return queue.isEmpty() ? null : queue.first().message();
    }

    /**
     * Records a CONNECT with its Session Expiry Interval in seconds. A durable session stays
     * durable until it ends, even if the interval is now 0.
     */
    public void connected(long expiry, @Nullable Will will) {
        execute(
                SessionCommands.update(
                        this, expiry, SessionRecord.CONNECTED, will, record.migrationState()));
    }

    /** Sets the user name for the next write of the session record. */
    void username(@Nullable String name) {
        record = record.withUsername(name);
    }

    /** Records the Session Expiry Interval of a DISCONNECT, in seconds. */
    public void expiry(long seconds) {
        execute(
                SessionCommands.update(
                        this,
                        seconds,
                        record.offlineSince(),
                        record.will(),
                        record.migrationState()));
    }

    /**
     * Records that the client of a persistent session has disconnected.
     *
     * @param since milliseconds of the wall clock
     * @param will the will that is still to be published
     */
    public void disconnected(long since, @Nullable Will will) {
        execute(
                SessionCommands.update(
                        this, record.expiry(), since, will, record.migrationState()));
    }

    /** Replaces or removes the will that is still to be published. */
    public void will(@Nullable Will will) {
        if (!Objects.equals(will, record.will())) {
            migrationState(record.migrationState(), will);
        }
    }

    void migrationState(MigrationState migrationState, @Nullable Will will) {
        execute(
                SessionCommands.update(
                        this, record.expiry(), record.offlineSince(), will, migrationState));
    }

    /** Whether an inbound QoS 2 publish with that packet identifier awaits its PUBREL. */
    public boolean awaitsPubrel(int packetId) {
        return inbound != null && inbound.get(packetId);
    }

    void awaitsPubrel(int packetId, boolean awaits) {
        if (inbound == null) {
            inbound = new BitSet();
        }
        inbound.set(packetId, awaits);
    }

    public boolean awaitsAnyPubrel() {
        return inbound != null && !inbound.isEmpty();
    }

    /** Whether a shared subscription was ended or refused since the latest one was granted. */
    public boolean wasDeniedGroup() {
        return deniedGroup;
    }

    IntStream awaitingPubrel() {
        return inbound == null ? IntStream.empty() : inbound.stream();
    }

    void clearInbound() {
        inbound = null;
    }

    /**
     * Accepts ownership of an inbound QoS 2 message [MQTT-4.3.3-10], in memory only. Its record is
     * already stored, or {@linkplain #storeInbound is written later}.
     */
    public void acceptInbound(int packetId) {
        apply(new SessionChange.InboundQos2(packetId, true));
    }

    /** Undoes {@link #acceptInbound}, because the message could not be stored. */
    public void forgetInbound(int packetId) {
        apply(new SessionChange.InboundQos2(packetId, false));
    }

    /**
     * Stores the packet identifier of an inbound QoS 2 message, in the same batch as the message.
     */
    public void storeInbound(int packetId) {
        execute(new SessionChange.InboundQos2(packetId, true));
    }

    /**
     * Its first value follows from the session's id, so that no publish waits for it to be stored.
     */
    public AnsweredPublishes answered() {
        return answered != null
                ? answered
                : AnsweredPublishes.upTo(Rendezvous.hash(port.nodeName()) + record.id(), 0);
    }

    void answered(AnsweredPublishes next) {
        answered = next;
    }

    public void storeAnswered(AnsweredPublishes next) {
        execute(new SessionChange.Answered(next));
    }

    /** What another node needs to continue the client's QoS 2 publishes. */
    List<InboundRecord> inboundRecords() {
        List<InboundRecord> records = new ArrayList<>();
        awaitingPubrel().forEach(id -> records.add(new InboundRecord(SessionSnapshot.SESSION, id)));
        if (writer.isDurable() && port.streamsKeepReceipts()) {
            records.add(new InboundRecord(SessionSnapshot.SESSION, 0, answered()));
        }
        return records;
    }

    /** Stores one of another node's {@link #inboundRecords}. */
    void importInbound(InboundRecord imported) {
        execute(changeOf(imported));
    }

    /** Applies a record of this node's store. */
    public void restoreInbound(InboundRecord stored) {
        apply(changeOf(stored));
    }

    private static SessionChange changeOf(InboundRecord stored) {
        AnsweredPublishes numbers = stored.answered();
        return numbers == null
                ? new SessionChange.InboundQos2(stored.packetId(), true)
                : new SessionChange.Answered(numbers);
    }

    /** Handles a PUBREL [MQTT-4.3.3-11]; false if the packet identifier is unknown. */
    public boolean releaseInbound(int packetId) {
        return execute(SessionCommands.pubrel(this, packetId));
    }

    /** Deletes the remaining records of an ended session. */
    public void erase() {
        execute(new SessionChange.Erased());
    }

    /** The subscriptions that a grant combines, in the grant's order. */
    public List<MatchedSubscription> subscriptionsOf(Grant grant) {
        return subscriptions.describe(grant);
    }

    /** Whether a trace may want this session's events about the message. */
    boolean isTraced(Message message) {
        return tracer.mayWatch(message, clientHash) && tracer.watches(message, session.clientId());
    }

    SessionTrace trace(Message message, Grant grant, @Nullable Worker worker) {
        return new SessionTrace(
                tracer,
                session.clientId(),
                message,
                grant,
                subscriptionsOf(grant),
                worker == null ? null : worker.group().toString());
    }

    SessionTrace trace(InflightDelivery delivery) {
        return trace(delivery.message, delivery.grant, delivery.worker);
    }

    /**
     * Recorded for every active trace, which labels the message's next delivery as a redispatch.
     */
    void traceReturn(InflightDelivery delivery, String reason) {
        if (tracer.isOn()) {
            trace(delivery).returned(delivery.packetId, reason);
        }
    }
}
