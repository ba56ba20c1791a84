package io.rotamq.core.session;

import io.rotamq.core.durable.DeliveryRecord;
import io.rotamq.core.durable.DeliveryRecord.Stage;
import io.rotamq.core.durable.InboundRecord;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.durable.ReplayRecord;
import io.rotamq.core.durable.SessionRecord;
import io.rotamq.core.durable.SessionRecord.Custody;
import io.rotamq.core.durable.Stored;
import io.rotamq.core.durable.SubscriptionRecord;
import io.rotamq.core.session.SendQueue.Waiting;
import io.rotamq.core.share.Archive;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * What a durable session writes down of itself: a session that was given an expiry, on a node with
 * a store. Owned by the session's shard.
 */
final class Diary {
    private final long id;
    private final String clientId;
    private final Archive archive;
    private final Journal journal;
    private long lastSequence;

    /** Of what was sent. */
    private long lastSent;

    private boolean sparing;
    private Custody custody = Custody.HERE;

    /** Whether replays of retained messages were ever written down. */
    private boolean replaying;

    /**
     * @param id of the session, which no other on this store has or had
     */
    Diary(long id, String clientId, Archive archive) {
        this.id = id;
        this.clientId = clientId;
        this.archive = archive;
        this.journal = archive.journal();
    }

    /** The session's number. */
    long session() {
        return id;
    }

    Journal journal() {
        return journal;
    }

    /** How the session is now, its will included. */
    void session(long expiry, long away, @Nullable Will will) {
        new SessionRecord(id, clientId, expiry, away, will, custody).put(journal.record());
    }

    /** What its records say from now on. */
    void custody(Custody now) {
        custody = now;
    }

    void subscribed(Subscription subscription) {
        subscription.record(id).put(journal.record());
    }

    void unsubscribed(SubscriptionFilter filter) {
        SubscriptionRecord.delete(journal.record(), id, filter);
    }

    /** A QoS 2 publish of the client is the broker's. */
    void owns(int packetId) {
        new InboundRecord(id, packetId).put(journal.record());
    }

    void released(int packetId) {
        new InboundRecord(id, packetId).delete(journal.record());
    }

    /**
     * The session is owed a message: to be written down in the same turn, waiting or sent.
     *
     * @param group that it came through, as {@code $share/...}; empty for none
     */
    Keep owe(Message message, String group) {
        return new Keep(archive.hold(message), id, ++lastSequence, group);
    }

    /**
     * A group gave the session a message: it is kept here, and nowhere else, from now on; to be
     * written down at once.
     */
    Keep adopt(Waiting next, String group) {
        Keep before = next.keep();
        Stored stored = before == null ? archive.hold(next.message()) : before.stored();
        if (before != null) {
            archive.erase(before);
        }
        return new Keep(stored, id, ++lastSequence, group);
    }

    /** The delivery waits for its client. */
    void waits(Waiting waiting) {
        Keep keep = waiting.keep();
        if (keep != null) {
            delivery(keep, waiting.grant(), false, Stage.WAITING, 0);
        }
    }

    /**
     * A delivery is to be sent: what stands in the store in the order of first sending is sent
     * again in that order. One that something newer has passed by gets a place behind that.
     */
    Keep inTurn(Keep keep) {
        if (keep.sequence() > lastSent) {
            lastSent = keep.sequence();
            return keep;
        }
        archive.erase(keep);
        lastSent = ++lastSequence;
        return new Keep(keep.stored(), id, lastSent, keep.group());
    }

    /**
     * An exchange has begun, or the client has the message. At QoS 1 nobody waits for the commit:
     * after a crash before it the message is sent anew, under another identifier.
     */
    void exchange(Outbound outbound, Stage stage) {
        Keep keep = outbound.keep;
        if (keep != null) {
            delivery(keep, outbound.grant, outbound.replayed, stage, outbound.packetId);
        }
    }

    private void delivery(Keep keep, Grant grant, boolean replayed, Stage stage, int packetId) {
        new DeliveryRecord(
                        id,
                        keep.sequence(),
                        keep.stored().id(),
                        terms(grant, replayed),
                        keep.group(),
                        stage,
                        packetId)
                .put(journal.record());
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

    /** What was found in the store: goes on from there. */
    Keep found(DeliveryRecord record, Stored stored) {
        lastSequence = Math.max(lastSequence, record.sequence());
        if (record.stage() != Stage.WAITING) {
            lastSent = Math.max(lastSent, record.sequence());
        }
        stored.restored();
        return new Keep(stored, id, record.sequence(), record.group());
    }

    /** A replay of retained messages takes longer: it is to go on after a crash. */
    long replayBegins(SubscriptionFilter filter) {
        long number = archive.numbers().next();
        replaying = true;
        ReplayRecord.of(id, number, filter).put(journal.record());
        return number;
    }

    /** A message of the replay is in the store as a delivery. */
    void replayPassed(long number, TopicName topic) {
        ReplayRecord.passed(id, number, topic).put(journal.record());
    }

    void replayEnds(long number) {
        ReplayRecord.delete(journal.record(), id, number);
    }

    /** Replays were found in the store. */
    void replaysFound() {
        replaying = true;
    }

    /**
     * Others rest on records of its deliveries, for a while that nobody tells the end of: when the
     * session is over, those go one by one which it still has.
     */
    void sparesDeliveries() {
        sparing = true;
    }

    /** The session is over: what it was owed goes with {@link #erase}. */
    void letGo(Keep keep) {
        if (sparing) {
            archive.drop(keep);
        } else {
            archive.release(keep.stored());
        }
    }

    /**
     * The session ends. That is written before anything that it is owed goes: a crash must not
     * leave a session without its messages.
     */
    void ends() {
        SessionRecord.delete(journal.record(), id, replaying);
    }

    /** The session is over: nothing of it stays. */
    void erase() {
        if (!sparing) {
            SessionRecord.deleteDeliveries(journal.record(), id);
        }
    }
}
