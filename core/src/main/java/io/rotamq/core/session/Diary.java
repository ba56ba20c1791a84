package io.rotamq.core.session;

import io.rotamq.core.durable.DeliveryRecord;
import io.rotamq.core.durable.DeliveryRecord.Stage;
import io.rotamq.core.durable.InboundRecord;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.durable.ReplayRecord;
import io.rotamq.core.durable.SessionRecord;
import io.rotamq.core.durable.SubscriptionRecord;
import io.rotamq.core.port.Batch;
import io.rotamq.core.session.Change.Fate;
import io.rotamq.core.session.SendQueue.Waiting;
import io.rotamq.core.share.Archive;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Grant;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Collection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a session's {@linkplain Change changes}. Of a session that is not durable
 * only what concerns the backlogs of durable groups. Owned by the session's shard.
 */
final class Diary {
    /** Null on a node without a store. */
    private final @Nullable Archive archive;

    /** Of a durable session, which no other on this store has or had; else 0. */
    private long id;

    private long lastSequence;

    /** Of what was sent. */
    private long lastSent;

    private boolean sparing;

    /** Whether retained messages were ever written down as owed. */
    private boolean owedRetained;

    private boolean closed;

    Diary(@Nullable Archive archive) {
        this.archive = archive;
    }

    // ---- for handlers

    boolean isDurable() {
        return id != 0;
    }

    boolean isClosed() {
        return closed;
    }

    /** One that nothing else on this store has or had; 0 without a store. */
    long nextNumber() {
        return archive == null ? 0 : archive.numbers().next();
    }

    /**
     * What is to keep a delivery: the next place of a durable session, else the backlog of its
     * group, if anything. It refers to the message, which is stored once for all, so the change
     * that it is for has to be executed.
     */
    @Nullable Keep place(Waiting next) {
        Keep before = next.keep();
        if (!isDurable()) {
            return before == null ? null : before.inBacklog();
        }
        if (before != null) {
            return new Keep(before.stored(), id, lastSequence + 1, before.group());
        }
        return new Keep(archive().hold(next.message()), id, lastSequence + 1, group(next.member()));
    }

    /**
     * What stands in the store in the order of first sending is sent again in that order: one that
     * something newer has passed by needs a place behind that.
     */
    boolean isInTurn(@Nullable Keep keep) {
        return keep != null && keep.sequence() > lastSent;
    }

    /** As records name it; empty for none. */
    static String group(@Nullable Member member) {
        return member == null ? "" : member.group().toString();
    }

    /** Under which a message is delivered. */
    static DeliveryRecord.Terms terms(Grant grant, boolean replayed) {
        return new DeliveryRecord.Terms(
                grant.qos(),
                grant.noLocal(),
                grant.retainAsPublished(),
                replayed,
                grant.identifiers(),
                grant.generations());
    }

    // ---- records

    void session(SessionRecord record) {
        if (record.id() != 0 && !closed) {
            record.put(batch());
        }
    }

    void subscribed(SubscriptionRecord record) {
        if (isWriting()) {
            record.put(batch());
        }
    }

    void unsubscribed(SubscriptionFilter filter) {
        if (isWriting()) {
            SubscriptionRecord.delete(batch(), id, filter);
        }
    }

    void inbound(int packetId, boolean owned) {
        if (isWriting() && owned) {
            new InboundRecord(id, packetId).put(batch());
        } else if (isWriting()) {
            new InboundRecord(id, packetId).delete(batch());
        }
    }

    void waits(Waiting waiting, @Nullable Keep before) {
        Keep keep = waiting.keep();
        if (keep != null) {
            move(before, keep);
            delivery(keep, terms(waiting.grant(), false), Stage.WAITING, 0);
        }
    }

    /**
     * At QoS 1 nobody waits for the commit: after a crash before it the message is sent anew, under
     * another identifier.
     */
    void sent(Outbound outbound, @Nullable Keep before) {
        Keep keep = outbound.keep;
        if (keep == null) {
            return;
        }
        move(before, keep);
        if (keep.isBacklog() && outbound.qos == 2) {
            archive().begun(keep);
        }
        delivery(
                keep, terms(outbound.grant, outbound.replayed), Stage.PUBLISHED, outbound.packetId);
    }

    void received(Outbound outbound) {
        Keep keep = outbound.keep;
        if (keep != null) {
            delivery(
                    keep,
                    terms(outbound.grant, outbound.replayed),
                    Stage.RELEASED,
                    outbound.packetId);
        }
    }

    private void move(@Nullable Keep before, Keep keep) {
        if (keep.isBacklog()) {
            archive().toBacklog(before);
        } else if (before != null && !before.equals(keep)) {
            archive().erase(before);
        }
    }

    private void delivery(Keep keep, DeliveryRecord.Terms terms, Stage stage, int packetId) {
        if (!keep.isBacklog()) {
            new DeliveryRecord(
                            id,
                            keep.sequence(),
                            keep.stored().id(),
                            terms,
                            keep.group(),
                            stage,
                            packetId)
                    .put(batch());
        }
    }

    void gone(@Nullable Keep keep, Fate fate) {
        if (keep == null || fate == Fate.TAKEN) {
            return;
        }
        if (fate == Fate.RETURNED) {
            archive().toBacklog(keep);
        } else if (closed && !sparing && !keep.isBacklog()) {
            // Its record goes with all others.
            archive().release(keep.stored());
        } else {
            archive().drop(keep);
        }
    }

    void retainedOwed(long number, SubscriptionFilter filter, Collection<TopicName> passed) {
        ReplayRecord.of(id, number, filter).put(batch());
        passed.forEach(topic -> retainedSent(number, topic));
    }

    void retainedSent(long number, TopicName topic) {
        if (number != 0) {
            ReplayRecord.passed(id, number, topic).put(batch());
        }
    }

    void retainedOver(long number) {
        if (number != 0) {
            ReplayRecord.delete(batch(), id, number);
        }
    }

    void ends() {
        if (isDurable()) {
            SessionRecord.delete(batch(), id, owedRetained);
        }
    }

    void erase() {
        if (isDurable() && !sparing) {
            SessionRecord.deleteDeliveries(batch(), id);
        }
    }

    private boolean isWriting() {
        return isDurable() && !closed;
    }

    private Archive archive() {
        return Objects.requireNonNull(archive);
    }

    private Batch batch() {
        return archive().journal().record();
    }

    // ---- what replay tells it

    void open(long number) {
        id = number;
    }

    void placed(@Nullable Keep keep, boolean sent) {
        if (keep != null) {
            lastSequence = Math.max(lastSequence, keep.sequence());
            lastSent = sent ? Math.max(lastSent, keep.sequence()) : lastSent;
        }
    }

    /**
     * Others rest on records of its deliveries, for a while that nobody tells the end of: when the
     * session is over, those go one by one which it still has.
     */
    void spareDeliveries() {
        sparing = true;
    }

    void oweRetained() {
        owedRetained = true;
    }

    void close() {
        closed = true;
    }
}
