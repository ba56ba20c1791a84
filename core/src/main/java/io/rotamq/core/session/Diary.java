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
 * Writes the store records for a session's {@linkplain Change changes}. For a session that is not
 * durable it only updates the backlog records of durable groups. Owned by the session's shard.
 */
final class Diary {
    /** Null on a node without a store. */
    private final @Nullable Archive archive;

    /** The session's id in the store, which is never reused; 0 unless the session is durable. */
    private long id;

    private long lastSequence;

    /** The highest sequence number of a delivery that was sent. */
    private long lastSent;

    private boolean sparing;

    /** Whether a replay of retained messages was ever recorded. */
    private boolean owedRetained;

    private boolean closed;

    Diary(@Nullable Archive archive) {
        this.archive = archive;
    }

    // ---- used by commands

    boolean isDurable() {
        return id != 0;
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns an id that was never used in this store; 0 without a store. */
    long nextNumber() {
        return archive == null ? 0 : archive.numbers().next();
    }

    /**
     * Returns the store reference for a delivery: the next sequence number in a durable session,
     * otherwise its group's backlog record, if it has one. This may retain the stored message, so
     * the caller must execute the change that uses the reference.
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
     * Whether a delivery can keep its sequence number when it is sent. Resends follow sequence
     * order, so a delivery that was overtaken by a newer one needs a new number.
     */
    boolean isInTurn(@Nullable Keep keep) {
        return keep != null && keep.sequence() > lastSent;
    }

    /** The member's group as records name it; empty for a non-shared subscription. */
    static String group(@Nullable Member member) {
        return member == null ? "" : member.group().toString();
    }

    /** The stored form of a delivery's subscription options. */
    static DeliveryRecord.Terms terms(Grant grant, boolean replayed) {
        return new DeliveryRecord.Terms(
                grant.qos(),
                grant.noLocal(),
                grant.retainAsPublished(),
                replayed,
                grant.identifiers(),
                grant.generations());
    }

    // ---- writing records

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
     * A QoS 1 PUBLISH does not wait for this record's commit. After a crash before the commit, the
     * message is sent as a new delivery with another packet identifier.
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
            // The range deletion in erase() removes its record.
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

    // ---- used by the replay of changes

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
     * Notes that other members rely on delivery records of this session for an unknown time. When
     * the session ends, its remaining deliveries are then deleted one by one instead of as a range.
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
