package io.rotamq.core.publish;

import io.rotamq.core.cluster.forward.PendingRemoteAck;
import io.rotamq.core.plaingroup.Backpressure;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.loop.ShardStorage;
import io.rotamq.core.stream.delay.DelayedTopic;
import io.rotamq.mqtt.ReasonCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a publish. */
public sealed interface PublishResult {
    /**
     * The message was routed, and may be acknowledged once it {@link #isComplete}.
     *
     * @param matched whether any subscription matches
     * @param backpressures back-pressure from groups that are behind
     * @param commit null if nothing is stored
     * @param remoteAcks null if no other node has to answer
     */
    record Accepted(
            boolean matched,
            List<Backpressure> backpressures,
            @Nullable PendingCommit commit,
            @Nullable PendingRemoteAck remoteAcks)
            implements PublishResult {
        /** Matched, with nothing to wait for. Shared, so that the usual case allocates nothing. */
        public static final Accepted COMPLETE = new Accepted(true, List.of(), null, null);

        private static final Accepted UNMATCHED = new Accepted(false, List.of(), null, null);

        public static Accepted of(
                boolean matched,
                List<Backpressure> brakes,
                @Nullable PendingCommit commit,
                @Nullable PendingRemoteAck remoteAcks) {
            if (brakes.isEmpty() && commit == null && remoteAcks == null) {
                return matched ? COMPLETE : UNMATCHED;
            }
            return new Accepted(matched, brakes, commit, remoteAcks);
        }

        boolean isComplete() {
            for (int i = 0; i < backpressures.size(); i++) {
                if (backpressures.get(i).isOn()) {
                    return false;
                }
            }
            return (commit == null || commit.isSettled())
                    && (remoteAcks == null || remoteAcks.isSettled());
        }

        /** Submits its commit, and runs the action once that and the other nodes have answered. */
        public void whenSettled(Runnable action) {
            Runnable committed =
                    () -> {
                        if (remoteAcks == null || remoteAcks.isSettled()) {
                            action.run();
                        } else {
                            remoteAcks.whenSettled(action);
                        }
                    };
            if (commit == null) {
                committed.run();
            } else {
                commit.onSettled(committed);
                commit.submit();
            }
        }

        public boolean hasFailed() {
            return (commit != null && commit.hasFailed())
                    || (remoteAcks != null && remoteAcks.hasFailed());
        }

        /** Whether every receiver but its stream has the message. */
        boolean hasFailedOnlyInStream() {
            return commit != null
                    && commit.hasFailedOnlyInStream()
                    && (remoteAcks == null || !remoteAcks.hasFailed());
        }

        /** Why it {@linkplain #hasFailed has failed}; null if it has not. */
        @Nullable Refused failure() {
            if (!hasFailed()) {
                return null;
            }
            Refused refusal = commit == null ? null : commit.refusal();
            return refusal == null ? Refused.STORE_FAILED : refusal;
        }
    }

    /** Nobody received the message. */
    enum Refused implements PublishResult {
        BACKLOG_FULL(
                DropReason.BACKLOG_REJECTED,
                "the backlog of a group is full: start its workers, or see rotamq status"),
        MEMORY_FULL(DropReason.MEMORY, "the broker holds as many messages as it may"),
        PEER_QUEUE_FULL(
                DropReason.PEER_LOST,
                "the queue for a subscriber's node is full (cluster.link.queue)"),
        NO_QUORUM(
                DropReason.STORAGE,
                "the store waits for its disk, or a majority of the store's replicas cannot be"
                        + " reached"),
        DISK_FULL(DropReason.STORAGE, "the disk is nearly full"),
        STORE_FAILED(
                DropReason.STORAGE,
                "the broker cannot store it: its disk failed, or too few replicas answer"),
        STREAM_UNAVAILABLE(
                DropReason.STORAGE, "the partition of its stream has no leader, or no room"),
        STREAM_FULL(
                DropReason.STREAM_LIMIT,
                "its stream holds as many waiting messages, or ids, as it may"),
        RETAINED_FULL(
                DropReason.RETAINED_FULL,
                "there is no room to retain it: delete retained messages, or raise"
                        + " retained.max-messages or retained.max-bytes"),
        DELAY_MALFORMED(
                DropReason.NOT_DELAYED,
                "a delayed topic is $delayed/SECONDS/TOPIC, with 0 to "
                        + DelayedTopic.MAX_SECONDS
                        + " whole seconds"),
        DELAY_RESERVED(
                DropReason.NOT_DELAYED,
                "a delayed message cannot go to a topic of the broker, or be delayed again"),
        DELAY_WITHOUT_STORAGE(DropReason.NOT_DELAYED, "delays need storage.enabled: true"),
        DELAY_CONGESTED(DropReason.STORAGE, "too many delayed messages await their commit"),
        DELAY_FULL(DropReason.STREAM_LIMIT, "delayed.max-messages or delayed.max-bytes is reached");

        private final DropReason dropReason;
        private final String reason;

        Refused(DropReason dropReason, String reason) {
            this.dropReason = dropReason;
            this.reason = reason;
        }

        /** The cause of a refusal while {@link ShardStorage#canStore} is false. */
        public static Refused by(ShardStorage storage) {
            if (storage.isUnavailable()) {
                return NO_QUORUM;
            }
            return storage.hasFailed() ? STORE_FAILED : DISK_FULL;
        }

        public DropReason dropReason() {
            return dropReason;
        }

        /** Of a refusal before any effect. */
        public ReasonCode code() {
            return switch (this) {
                case DELAY_MALFORMED, DELAY_RESERVED -> ReasonCode.TOPIC_NAME_INVALID;
                case DELAY_WITHOUT_STORAGE -> ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
                default -> ReasonCode.QUOTA_EXCEEDED;
            };
        }

        /** The text for the publisher. */
        public String reason() {
            return reason;
        }
    }
}
