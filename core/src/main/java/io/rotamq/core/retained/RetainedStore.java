package io.rotamq.core.retained;

import io.rotamq.core.durable.RetainedRecord;
import io.rotamq.core.durable.RetainedRecord.Mark;
import io.rotamq.core.index.Replay;
import io.rotamq.core.index.RetainedMessages;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.RetainedDigest.Known;
import io.rotamq.core.link.Frame.Version;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.retained.RetainedVersions.Stamp;
import io.rotamq.core.retained.RetainedVersions.State;
import io.rotamq.core.share.Archive;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The node's retained messages within their bounds; shared by all shards. */
public final class RetainedStore {
    private final RetainedMessages<Message> messages;
    private final CoreSettings.Limits limits;
    private final AtomicLong bytes = new AtomicLong();

    /** Null on a standalone node. */
    private final @Nullable RetainedVersions versions;

    /** Tombstones evicted early and not counted yet. */
    private int forgotten;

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
        void write(Archive archive) {
            Batch batch = archive.journal().record();
            Mark mark = stamp == null ? null : mark(stamp);
            if (message != null) {
                new RetainedRecord(archive.content(message), mark).put(batch);
            } else if (mark != null && archive.journal().accepts()) {
                RetainedRecord.vacant(topic, mark).put(batch);
            } else {
                RetainedRecord.delete(batch, topic);
            }
        }
    }

    private record Decision(Outcome reply, Change change) {}

    /**
     * A publish with RETAIN; with an empty payload it only removes [MQTT-3.3.1-6] [MQTT-3.3.1-7].
     */
    private Decision decide(Message message, @Nullable Version version, @Nullable Archive archive) {
        boolean removes = message.publish().payload().length == 0;
        boolean kept =
                !removes && hasRoomFor(message) && (archive == null || archive.journal().accepts());
        State state = kept ? State.HELD : removes ? State.REMOVED : State.MISSING;
        Stamp stamp =
                version == null
                        ? null
                        : versions().stamp(message.topic().toString(), version, state);
        return new Decision(
                kept || removes ? Outcome.APPLIED : Outcome.FULL,
                new Change(message.topic(), kept ? message : null, stamp));
    }

    private void execute(Change change, @Nullable Archive archive) {
        if (archive != null) {
            change.write(archive);
        }
        replay(change);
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
        if (versions != null) {
            versions.set(change.topic().toString(), change.stamp());
        }
    }

    /** Retains the message without replicating it; false if there is no room for it. */
    synchronized boolean put(Message message, @Nullable Archive archive) {
        Decision decision = decide(message, null, archive);
        execute(decision.change(), archive);
        flush(archive);
        return decision.reply() == Outcome.APPLIED;
    }

    /** Called under the monitor, so that the store has the same order as memory. */
    private static void flush(@Nullable Archive archive) {
        if (archive != null) {
            archive.journal().flush();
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

    /** Applies a change from any node. The newest version wins, whatever the order of arrival. */
    synchronized Outcome apply(Message message, Version version, @Nullable Archive archive) {
        String topic = message.topic().toString();
        boolean removes = message.publish().payload().length == 0;
        if (!versions().isNewer(topic, version, !removes)) {
            return Outcome.STALE;
        }
        Decision decision = decide(message, version, archive);
        execute(decision.change(), archive);
        forgetOld(archive);
        flush(archive);
        return decision.reply();
    }

    private static Mark mark(Stamp stamp) {
        Version version = stamp.version();
        boolean missing = stamp.state() == State.MISSING;
        return new Mark(version.time(), version.node(), stamp.since(), missing);
    }

    private void forgetOld(@Nullable Archive archive) {
        for (Stamp stamp : versions().evictable(RetainedVersions.REMEMBERED)) {
            forgotten += versions().isEarly(stamp) ? 1 : 0;
            execute(new Change(TopicName.of(stamp.topic()), null, null), archive);
        }
    }

    /** The number of tombstones evicted early since the last call. */
    synchronized int forgotten() {
        int count = forgotten;
        forgotten = 0;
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
        boolean vacant = record.isVacant();
        replay(
                new Change(
                        message.topic(),
                        vacant ? null : message,
                        versions == null ? null : stamp(record)));
        return versions != null || !vacant;
    }

    private Stamp stamp(RetainedRecord record) {
        String topic = record.content().publish().topic().toString();
        Mark mark = record.mark();
        if (mark == null) {
            return new Stamp(topic, versions().ofOld(record.content().arrived()), State.HELD, 0);
        }
        State none = mark.missing() ? State.MISSING : State.REMOVED;
        return new Stamp(
                topic,
                new Version(mark.time(), mark.node()),
                record.isVacant() ? none : State.HELD,
                mark.since());
    }

    private boolean hasRoomFor(Message message) {
        Message before = messages.get(message.topic());
        long freed = before == null ? 0 : before.size();
        return (before != null || messages.size() < limits.retainedMessages())
                && bytes.get() - freed + message.size() <= limits.retainedBytes();
    }

    public Replay<Message> matching(TopicFilter filter) {
        return messages.replay(filter);
    }

    /** Removes expired messages, examining at most {@code maxSteps} entries. */
    synchronized void purge(int maxSteps, long now, @Nullable Archive archive) {
        messages.purge(
                maxSteps,
                message -> {
                    if (message.isExpired(now) && message.equals(messages.get(message.topic()))) {
                        execute(expiry(message.topic()), archive);
                    }
                    return false;
                });
        if (versions != null) {
            forgetOld(archive);
        }
        flush(archive);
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

    public long bytes() {
        return bytes.get();
    }
}
