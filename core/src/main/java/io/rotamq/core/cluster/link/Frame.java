package io.rotamq.core.cluster.link;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.store.SnapshotItems;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;

/**
 * The messages of the protocol between nodes. A request carries an id that its sender's process
 * never reuses. A receiver that sees an id twice repeats its answer and does nothing else.
 */
public sealed interface Frame {
    /** The id of a request that gets no answer. */
    long UNANSWERED = 0;

    /** A message for all non-shared subscribers of the receiver. Answered unless it is QoS 0. */
    record NonShared(long id, ForwardedMessage message) implements Frame {}

    /**
     * A message for the worker that the sender chose. The receiver tries no other worker.
     *
     * @param group as {@code $share/name/filter}
     * @param worker the worker's client identifier
     * @param joined the revision at which the worker joined, to distinguish it from a later one
     *     with the same client identifier
     * @param view the epoch of the sender's window for the worker. After one refusal the receiver
     *     refuses the rest of that epoch, so that no message overtakes a refused one.
     * @param held whether the message's key is locked until the receiver sends {@link KeyReleased}
     * @param stored whether the sender has the message on disk, so that the receiver must store it
     *     even if it knows no persistent worker
     */
    record Directed(
            long id,
            String group,
            String worker,
            long joined,
            long view,
            boolean held,
            boolean stored,
            ForwardedMessage message)
            implements Frame {}

    /** The result of a request. */
    enum Verdict {
        /** The receiver is now responsible for the message, including its storage. */
        ACCEPTED,
        /** The worker is unknown or offline: the sender should choose another. */
        GONE,
        /** The worker has no credit. */
        BUSY,
        /** The message exceeds the client's Maximum Packet Size. */
        TOO_LARGE,
        /** The message could not be stored: the disk is nearly full or has failed. */
        UNSTORABLE,
        /** The receiver does not own the key queues or the session. */
        NOT_OWNER
    }

    /**
     * Answers a request.
     *
     * @param free the worker's free credit; 0 where that does not apply
     */
    record Answer(long id, Verdict verdict, int free) implements Frame {}

    /**
     * Tells the owner of a group's key queues that a delivery has ended, with any outcome, and that
     * its key is unlocked.
     *
     * @param message the message's identity
     */
    record KeyReleased(String group, long message) implements Frame {}

    /** A credit update for workers of the sender whose credit the receiver underestimates. */
    record CreditUpdate(List<Credit> workers) implements Frame {
        /** The free credit of one worker. */
        public record Credit(String group, String worker, long joined, int free) {}
    }

    /**
     * A message for the key queues that the receiver owns, or for its backlog from a node that is
     * shutting down. Answered.
     *
     * @param after the id of the previous message if that is unanswered, otherwise 0. If that
     *     message was refused, so is this one.
     * @param seniority higher values go earlier in the key's queue: {@link #NEW}, {@link
     *     #RETURNED}, or a value between them for a message that was queued at a previous owner
     * @param stored as in {@link Directed}
     */
    record KeyQueueMessage(
            long id,
            String group,
            long after,
            long seniority,
            boolean stored,
            ForwardedMessage message)
            implements Frame {
        /** The message has not been in a key queue yet. */
        public static final long NEW = 0;

        /** The message was dispatched before; this frame ends that delivery. */
        public static final long RETURNED = 1L << 61;
    }

    /**
     * Queries the receiver's key locks, because the sender has become the owner of a group's key
     * queues or is verifying its locks. Answered with {@link KeyLockReport} once the receiver has
     * handed over its queued messages, and never while it considers another node the owner.
     */
    record KeyLockQuery(String group, long round) implements Frame {}

    /**
     * Reports the sender's key locks, as messages without payload. May span several frames. An
     * empty frame that is not the last ends an early report: the locks are complete, and the
     * sender's paged backlog follows.
     *
     * @param adopted how many deliveries with a key lock have migrated to the sender so far
     */
    record KeyLockReport(
            String group, long round, long adopted, List<ForwardedMessage> held, boolean last)
            implements Frame {}

    /** The sender is shutting down and no longer owns key queues. */
    record Leaving(long incarnation) implements Frame {}

    /**
     * Requests a client's session, which the sender now owns. Answered with {@link Session}.
     *
     * @param will the seal (fingerprint) of the will that the sender removed from the registry; 0
     *     for none
     */
    record SessionRequest(long id, String clientId, long epoch, boolean discard, long will)
            implements Frame {}

    /**
     * Repeats a {@link SessionRequest} that, or whose answer, may have been lost. It is a separate
     * frame type because an older release would treat a repeated {@code SessionRequest} as a new
     * request.
     */
    record RepeatedRequest(SessionRequest take) implements Frame {}

    /**
     * The sender has a session that the receiver owns but has not requested. Repeated until {@link
     * Moved} reports that nothing waits for it: with {@link Verdict#UNSTORABLE} if the receiver has
     * a store and no such session.
     */
    record Unclaimed(long id, String clientId) implements Frame {}

    /**
     * A migrating session, as store records (kind, key and value). May span several frames.
     *
     * @param id the id of the {@link SessionRequest} that it answers
     * @param willDue whether the will named in the request must be published
     * @param items empty if there is no session; otherwise resent until {@link Moved} arrives
     */
    record Session(long id, boolean willDue, List<SnapshotItems.Item> items, boolean last)
            implements Frame {
        public static Session none(long id, boolean willDue) {
            return new Session(id, willDue, List.of(), true);
        }

        /** Answers a {@link RepeatedRequest}: the request has arrived and will be answered. */
        public static Session later(long id, boolean willDue) {
            return new Session(id, willDue, List.of(), false);
        }
    }

    /**
     * A session handed over by an owner that is shutting down, or messages that arrived for it
     * after its snapshot. May span several frames. Answered with {@link Moved}, after which the
     * receiver owns the session.
     */
    record Handover(long id, String clientId, List<SnapshotItems.Item> items, boolean last)
            implements Frame {}

    /**
     * Ends a {@link SessionRequest} or a {@link Handover}. The verdict is {@link Verdict#ACCEPTED}
     * if the sender has taken all of it; {@link Verdict#NOT_OWNER} if the sender took none of it;
     * {@link Verdict#GONE} if the outcome is unknown.
     *
     * @param revision always 0; it keeps its place on the wire
     */
    record Moved(long id, Verdict verdict, long revision) implements Frame {}

    /**
     * Requests a {@link Flushed} after all non-shared messages that the receiver routed before it
     * applied that registry revision. Repeated until it is answered.
     */
    record Flush(long id, long revision) implements Frame {}

    /** Answers a {@link Flush}. */
    record Flushed(long id) implements Frame {}

    /**
     * A topic's retained message; an empty payload deletes it.
     *
     * @param version orders a topic's changes identically on all nodes; the newest wins
     */
    record Retained(long id, ForwardedMessage message, Version version) implements Frame {
        /** It gets no answer: versions make duplicates harmless, and digests repair losses. */
        private static final long UNANSWERED = 0;

        public static Retained of(Message message, Version version, long now) {
            return new Retained(UNANSWERED, ForwardedMessage.of(message, now), version);
        }

        public static Retained removal(TopicName topic, Version version) {
            Publish nothing =
                    new Publish(topic, new byte[0], 0, true, false, 0, -1, Publish.NO_PROPERTIES);
            return new Retained(
                    UNANSWERED,
                    new ForwardedMessage(nothing, "", 0, ForwardedMessage.FOREVER),
                    version);
        }
    }

    /** A hybrid clock's time and the node that made the change. */
    record Version(long time, String node) implements Comparable<Version> {
        @Override
        public int compareTo(Version other) {
            int byTime = Long.compare(time, other.time);
            return byTime != 0 ? byTime : node.compareTo(other.node);
        }
    }

    /**
     * The versions of the sender's retained messages, including deletions. The receiver sends the
     * topics for which it has a newer version, and requests those for which it has an older one.
     * May span several frames, in no order.
     */
    record RetainedDigest(List<Known> topics, boolean last) implements Frame {
        /** The version of one topic. */
        public record Known(String topic, Version version) {}
    }

    /** Requests the retained messages of these topics. */
    record RetainedWanted(List<String> topics) implements Frame {}

    /** A message on one of the {@link Channels}. */
    record Opaque(int channel, byte[] body) implements Frame {}
}
