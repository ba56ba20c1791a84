package io.rotamq.core.publish.retained;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.RetainedDigest.Known;
import io.rotamq.core.cluster.link.Frame.Version;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.publish.index.Replay;
import io.rotamq.core.publish.index.RetainedMessages;
import io.rotamq.core.publish.retained.RetainedVersions.Stamp;
import io.rotamq.core.publish.retained.RetainedVersions.State;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.RetainedRecord;
import io.rotamq.core.store.RetainedRecord.TopicVersion;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The node's retained messages within their bounds; shared by all shards.
 *
 * <p>A QoS 1 or 2 message is checked before its publisher is answered, and a will at its CONNECT.
 * What was admitted is kept, even if other shards or nodes have taken the room since.
 */
public final class RetainedStore {
    private static final int DEFERRED_BYTES_PER_CALL = 1 << 20;

    /** What cannot be refused any more may exceed the limits by this part of them. */
    private static final int RESERVE_DIVISOR = 4;

    private final RetainedMessages<Message> messages;
    private final CoreSettings.Limits limits;
    private final AtomicLong bytes = new AtomicLong();

    /** The number of messages under {@code $SYS}. */
    private final AtomicInteger statistics = new AtomicInteger();

    /** Null on a standalone node. */
    private final @Nullable RetainedVersions versions;

    /** The changes that are in memory only, because the store took nothing new when they came. */
    private final SequencedMap<TopicName, Change> deferred = new LinkedHashMap<>();

    /** Tombstones evicted early and not counted yet. */
    private int evictedEarly;

    public RetainedStore(
            CoreSettings.Limits limits, long seed, @Nullable RetainedVersions versions) {
        this.limits = limits;
        this.versions = versions;
        this.messages = new RetainedMessages<>(seed);
    }

    /**
     * A topic's new state.
     *
     * @param message null if it has none
     * @param stamp its replication version; null if none is kept
     */
    private record Change(TopicName topic, @Nullable Message message, @Nullable Stamp stamp) {
        void write(MessageStore messageStore) {
            Batch batch = messageStore.journal().record();
            TopicVersion stored = stamp == null ? null : toRecord(stamp);
            if (message != null) {
                new RetainedRecord(messageStore.content(message), stored).put(batch);
            } else if (stored != null) {
                RetainedRecord.tombstone(topic, stored).put(batch);
            } else {
                RetainedRecord.delete(batch, topic);
            }
        }
    }

    private record Decision(Outcome reply, Change change) {}

    /**
     * A publish with RETAIN; with an empty payload it only removes [MQTT-3.3.1-6] [MQTT-3.3.1-7].
     */
    private Decision decide(Message message, @Nullable Version version, boolean own) {
        boolean removes = message.publish().payload().length == 0;
        boolean kept = !removes && keeps(message, own);
        State state = kept ? State.PRESENT : removes ? State.REMOVED : State.MISSING;
        Stamp stamp =
                version == null
                        ? null
                        : versions().stamp(message.topic().toString(), version, state);
        return new Decision(
                kept || removes ? Outcome.APPLIED : Outcome.FULL,
                new Change(message.topic(), kept ? message : null, stamp));
    }

    private void execute(Change change, @Nullable MessageStore messageStore) {
        if (messageStore != null) {
            writeOrDefer(change, messageStore);
        }
        replay(change);
    }

    private void writeOrDefer(Change change, MessageStore messageStore) {
        deferred.remove(change.topic());
        if (messageStore.journal().accepts()
                || (change.message() == null && change.stamp() == null)) {
            change.write(messageStore);
        } else {
            // Otherwise a restart would bring back the outdated message.
            RetainedRecord.delete(messageStore.journal().record(), change.topic());
            deferred.put(change.topic(), change);
        }
    }

    /** Writes some of the deferred changes, if the store takes them now. */
    private void writeDeferred(MessageStore messageStore) {
        Journal journal = messageStore.journal();
        while (!deferred.isEmpty()
                && journal.accepts()
                && journal.openBytes() < DEFERRED_BYTES_PER_CALL) {
            deferred.pollFirstEntry().getValue().write(messageStore);
        }
    }

    /** The only method that alters retained messages, both live and at recovery. */
    private void replay(Change change) {
        Message message = change.message();
        Message before =
                message == null
                        ? messages.remove(change.topic())
                        : messages.put(change.topic(), message);
        bytes.addAndGet(
                (message == null ? 0 : message.size()) - (before == null ? 0 : before.size()));
        if ((message == null) != (before == null) && isStatistic(change.topic())) {
            statistics.addAndGet(message == null ? -1 : 1);
        }
        if (versions != null) {
            versions.set(change.topic().toString(), change.stamp());
        }
    }

    private static boolean isStatistic(TopicName topic) {
        return topic.startsWithDollar() && topic.toString().startsWith("$SYS/");
    }

    /** Retains the message without replicating it; false if there is no room for it. */
    synchronized boolean put(Message message, @Nullable MessageStore messageStore) {
        Decision decision = decide(message, null, true);
        execute(decision.change(), messageStore);
        flush(messageStore);
        return decision.reply() == Outcome.APPLIED;
    }

    /** Called under the monitor, so that the store has the same order as memory. */
    private static void flush(@Nullable MessageStore messageStore) {
        if (messageStore != null) {
            messageStore.journal().flush();
        }
    }

    /** The outcome of a change. */
    enum Outcome {
        APPLIED,
        /** The same or a newer version was already known. */
        STALE,
        /**
         * There is no room for it. The topic is left without a message rather than with an outdated
         * one.
         */
        FULL
    }

    /** The version for a change made at this node of a cluster. */
    Version nextVersion() {
        return versions().next();
    }

    private RetainedVersions versions() {
        return Objects.requireNonNull(versions);
    }

    /** Applies a change that this node has admitted. */
    synchronized Outcome applyOwn(
            Message message, Version version, @Nullable MessageStore messageStore) {
        return apply(message, version, true, messageStore);
    }

    /** Applies another node's change. The newest version wins, whatever the order of arrival. */
    synchronized Outcome apply(
            Message message, Version version, @Nullable MessageStore messageStore) {
        return apply(message, version, false, messageStore);
    }

    private Outcome apply(
            Message message, Version version, boolean own, @Nullable MessageStore messageStore) {
        String topic = message.topic().toString();
        boolean removes = message.publish().payload().length == 0;
        if (!versions().isNewer(topic, version, !removes)) {
            return Outcome.STALE;
        }
        Decision decision = decide(message, version, own);
        execute(decision.change(), messageStore);
        evictTombstones(messageStore);
        flush(messageStore);
        return decision.reply();
    }

    /** The topic's message; null if it has none. */
    @Nullable Message get(TopicName topic) {
        return messages.get(topic);
    }

    private static TopicVersion toRecord(Stamp stamp) {
        Version version = stamp.version();
        boolean missing = stamp.state() == State.MISSING;
        return new TopicVersion(version.time(), version.node(), stamp.since(), missing);
    }

    private void evictTombstones(@Nullable MessageStore messageStore) {
        for (Stamp stamp : versions().evictable(RetainedVersions.MAXIMUM_TOMBSTONES)) {
            evictedEarly += versions().isEarly(stamp) ? 1 : 0;
            execute(new Change(TopicName.of(stamp.topic()), null, null), messageStore);
        }
    }

    /** The number of tombstones evicted early since the last call. */
    synchronized int evictedEarly() {
        int count = evictedEarly;
        evictedEarly = 0;
        return count;
    }

    /** The versions of the topics after {@code after}, in order, up to about {@code size} bytes. */
    List<Known> known(String after, int size) {
        return versions().known(after, size);
    }

    @Nullable Known known(String topic) {
        Stamp stamp = versions().get(topic);
        return stamp == null || stamp.state() == State.MISSING
                ? null
                : new Known(topic, stamp.version());
    }

    boolean wants(String topic, Version version) {
        return versions().isNewer(topic, version, true);
    }

    /** A topic's last change, for another node; null if it is not available here. */
    public synchronized Frame.@Nullable Retained latest(String topic) {
        Stamp stamp = versions().get(topic);
        if (stamp == null || stamp.state() == State.MISSING) {
            return null;
        }
        TopicName name = TopicName.of(topic);
        Message message = messages.get(name);
        long now = versions().clock().millis();
        return message == null || message.isExpired(now)
                ? Frame.Retained.removal(name, stamp.version())
                : Frame.Retained.of(message, stamp.version(), now);
    }

    /** Replays a stored change; false for a tombstone on a standalone node. */
    public boolean restore(RetainedRecord record, Message message) {
        boolean tombstone = record.isTombstone();
        replay(
                new Change(
                        message.topic(),
                        tombstone ? null : message,
                        versions == null ? null : stamp(record)));
        return versions != null || !tombstone;
    }

    private Stamp stamp(RetainedRecord record) {
        String topic = record.content().publish().topic().toString();
        TopicVersion stored = record.version();
        if (stored == null) {
            return new Stamp(
                    topic, versions().ofStandalone(record.content().arrived()), State.PRESENT, 0);
        }
        State none = stored.missing() ? State.MISSING : State.REMOVED;
        return new Stamp(
                topic,
                new Version(stored.time(), stored.node()),
                record.isTombstone() ? none : State.PRESENT,
                stored.since());
    }

    /**
     * Whether a publish with RETAIN may go on. At QoS 0 nothing is promised [MQTT-3.3.1-7], and
     * neither is it with a limit of 0, so such a message is at least delivered.
     */
    boolean admits(Message message) {
        return message.qos() == 0
                || message.publish().payload().length == 0
                || isOff()
                || hasRoomFor(message, false);
    }

    /** A device whose topic has a message is not locked out because its will is a bit longer. */
    boolean admitsWill(Message will) {
        return admits(will) || (messages.get(will.topic()) != null && hasRoomFor(will, true));
    }

    /** Another node may have higher limits, so its messages get no more than the reserve. */
    private boolean keeps(Message message, boolean own) {
        boolean promised = message.qos() > 0;
        return !isOff() && ((promised && own) || hasRoomFor(message, promised));
    }

    private boolean isOff() {
        return limits.retainedMessages() == 0 || limits.retainedBytes() == 0;
    }

    private boolean hasRoomFor(Message message, boolean withReserve) {
        Message before = messages.get(message.topic());
        long growth = message.size() - (before == null ? 0 : before.size());
        return (before != null || messages.size() < bound(limits.retainedMessages(), withReserve))
                && (growth <= 0
                        || bytes.get() + growth <= bound(limits.retainedBytes(), withReserve));
    }

    private static long bound(long limit, boolean withReserve) {
        return withReserve ? limit + limit / RESERVE_DIVISOR : limit;
    }

    /** The part of the nearer limit that is used; 0 if a limit of 0 lets nothing be retained. */
    public double usage() {
        return isOff()
                ? 0
                : Math.max(
                        (double) messages.size() / limits.retainedMessages(),
                        (double) bytes.get() / limits.retainedBytes());
    }

    public Replay<Message> matching(TopicFilter filter) {
        return messages.replay(filter);
    }

    /** Removes expired messages among {@code maxSteps} entries, and writes deferred changes. */
    synchronized void purge(int maxSteps, long now, @Nullable MessageStore messageStore) {
        messages.purge(
                maxSteps,
                message -> {
                    if (message.isExpired(now) && message.equals(messages.get(message.topic()))) {
                        execute(expiry(message.topic()), messageStore);
                    }
                    return false;
                });
        if (versions != null) {
            evictTombstones(messageStore);
        }
        if (messageStore != null) {
            writeDeferred(messageStore);
        }
        flush(messageStore);
    }

    /** Each node expires by itself, and keeps a tombstone against older versions. */
    private Change expiry(TopicName topic) {
        Stamp known = versions == null ? null : versions.get(topic.toString());
        return new Change(
                topic,
                null,
                known == null
                        ? null
                        : versions().stamp(known.topic(), known.version(), State.REMOVED));
    }

    public int size() {
        return messages.size();
    }

    /** The number of messages outside {@code $SYS}. */
    public int sizeWithoutSys() {
        return Math.max(0, messages.size() - statistics.get());
    }

    public long bytes() {
        return bytes.get();
    }
}
