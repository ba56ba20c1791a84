package io.rotamq.core.publish;

import io.rotamq.core.job.retry.DeadLetter;
import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.Dispatcher;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.loop.ShardStorage;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/** Refuses a publish that backlogs, memory or disk have no room for. Owned by one shard. */
public final class PublishAdmission {
    private final Dispatcher dispatcher;
    private final MemoryBudget memory;
    private final ShardStorage storage;
    private final PublishPort shards;

    public PublishAdmission(
            Dispatcher dispatcher, MemoryBudget memory, ShardStorage storage, PublishPort shards) {
        this.dispatcher = dispatcher;
        this.memory = memory;
        this.storage = storage;
        this.shards = shards;
    }

    /** Null if the message is admitted. */
    @Nullable Refused check(Routes.Match match, Message message, boolean storesPacketId) {
        return decide(match, message, storesPacketId, true);
    }

    /**
     * @param counted false for a prediction
     */
    @Nullable Refused decide(
            Routes.Match match, Message message, boolean storesPacketId, boolean counted) {
        for (Group group : match.groups()) {
            if (dispatcher.refuses(group, message)) {
                if (counted) {
                    group.drops().count(DropReason.BACKLOG_REJECTED);
                }
                return Refused.BACKLOG_FULL;
            }
        }
        if (message.qos() == 0) {
            return null;
        }
        if (isExhausted(match, message.topic())) {
            if (counted) {
                for (Group group : match.groups()) {
                    group.drops().count(DropReason.MEMORY);
                }
                memory.refused();
            }
            return Refused.MEMORY_FULL;
        }
        if (!storage.canStore() && (storesPacketId || needsStore(match, message))) {
            Refused cause = Refused.by(storage);
            return cause == Refused.DISK_FULL && isDeadLetter(message) ? null : cause;
        }
        return null;
    }

    /** It takes the place of a job that is stored already, and may be what holds the disk. */
    private static boolean isDeadLetter(Message message) {
        return message.publisher().isExempt()
                && message.publisher().clientId().equals(DeadLetter.CLIENT_ID);
    }

    boolean slows(Routes.Match match, Message message) {
        for (Group group : match.groups()) {
            if (dispatcher.slows(group, message)) {
                return true;
            }
        }
        return false;
    }

    /** Only a subscriber that could not queue the message refuses it; other topics go on. */
    boolean isExhausted(Routes.Match match, TopicName topic) {
        if (!memory.isUnderPressure()) {
            return false;
        }
        for (Group group : match.groups()) {
            if (dispatcher.lacksMemory(group)) {
                return true;
            }
        }
        return sessionsLackMemory(match, topic);
    }

    /**
     * Whether another node must keep its message for persistent sessions. That delays its other
     * messages too, so it begins later than the refusal of local publishers.
     */
    boolean defersForwarded(Routes.Match match, TopicName topic) {
        return memory.isExhausted() && sessionsLackMemory(match, topic);
    }

    private boolean sessionsLackMemory(Routes.Match match, TopicName topic) {
        for (long rest = match.shards(); rest != 0; rest &= rest - 1) {
            if (shards.lacksMemory(Long.numberOfTrailingZeros(rest), topic)) {
                return true;
            }
        }
        return memory.isOverdrawn();
    }

    /** Exact but slow, so only asked when the store has no room. */
    private boolean needsStore(Routes.Match match, Message message) {
        for (long rest = match.shards() & shards.durableShards(); rest != 0; rest &= rest - 1) {
            if (shards.hasPersistentSubscriber(Long.numberOfTrailingZeros(rest), message.topic())) {
                return true;
            }
        }
        return message.publish().retain() || Persistence.hasDurableGroup(match);
    }
}
