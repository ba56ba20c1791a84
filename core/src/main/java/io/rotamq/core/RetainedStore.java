package io.rotamq.core;

import io.rotamq.core.RetainedVersions.Stamp;
import io.rotamq.core.RetainedVersions.State;
import io.rotamq.core.cluster.RetainedTopics;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.RetainedRecord;
import io.rotamq.core.durable.RetainedRecord.Mark;
import io.rotamq.core.index.Replay;
import io.rotamq.core.index.RetainedMessages;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.RetainedDigest.Known;
import io.rotamq.core.link.Frame.Version;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.share.Archive;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The node's retained messages within their bounds; shared by all shards. */
final class RetainedStore implements RetainedTopics {
    private final RetainedMessages<Message> messages;
    private final CoreSettings.Limits limits;
    private final AtomicLong bytes = new AtomicLong();

    /** Null on a node that is alone. */
    private final @Nullable RetainedVersions versions;

    /** Removals that were forgotten before their time and are not counted yet. */
    private int forgotten;

    RetainedStore(CoreSettings.Limits limits, long seed, @Nullable RetainedVersions versions) {
        this.limits = limits;
        this.versions = versions;
        this.messages = new RetainedMessages<>(seed);
    }

    /**
     * Keeps the message as the last one of its topic; with an empty payload only forgets that
     * [MQTT-3.3.1-6] [MQTT-3.3.1-7].
     *
     * @return false if there is no room for it: then the topic has none, rather than an old one
     */
    boolean put(Message message) {
        boolean kept = message.publish().payload().length > 0 && hasRoomFor(message);
        Message before =
                kept ? messages.put(message.topic(), message) : messages.remove(message.topic());
        bytes.addAndGet((kept ? message.size() : 0) - (before == null ? 0 : before.size()));
        return kept || message.publish().payload().length == 0;
    }

    /**
     * The same, and writes it down. One shard at a time, and up to the store's hands: whose message
     * is the last in memory has to be the last in the store.
     */
    synchronized boolean put(Message message, @Nullable Archive archive) {
        if (archive == null) {
            return put(message);
        }
        Journal journal = archive.journal();
        boolean removes = message.publish().payload().length == 0;
        boolean kept = !removes && journal.accepts() && put(message);
        if (kept) {
            new RetainedRecord(archive.content(message), null).put(journal.record());
        } else {
            forget(message.topic());
            RetainedRecord.delete(journal.record(), message.topic());
        }
        journal.flush();
        return kept || removes;
    }

    /** What became of a change. */
    enum Outcome {
        NEWS,
        /** It, or a newer one, was known. */
        OLD,
        /** There is no room for it: the topic has none, rather than an old one. */
        FULL
    }

    /** For a change that is made on this node, which is one of several. */
    Version nextVersion() {
        return versions().next();
    }

    private RetainedVersions versions() {
        return Objects.requireNonNull(versions);
    }

    /** A change that was made here or on another node: the newest wins, in whatever order. */
    synchronized Outcome apply(Message message, Version version, @Nullable Archive archive) {
        String topic = message.topic().toString();
        boolean removes = message.publish().payload().length == 0;
        if (!versions().isNews(topic, version, !removes)) {
            return Outcome.OLD;
        }
        boolean storable = archive == null || archive.journal().accepts();
        boolean kept = !removes && storable && put(message);
        if (!kept) {
            forget(message.topic());
        }
        State state = kept ? State.HELD : removes ? State.REMOVED : State.MISSING;
        Stamp stamp = versions().set(topic, version, state);
        if (archive != null) {
            record(message, stamp, archive, storable);
        }
        forgetOld(archive);
        if (archive != null) {
            archive.journal().flush();
        }
        return kept || removes ? Outcome.NEWS : Outcome.FULL;
    }

    private static void record(Message message, Stamp stamp, Archive archive, boolean storable) {
        Batch batch = archive.journal().record();
        if (stamp.state() == State.HELD) {
            new RetainedRecord(archive.content(message), mark(stamp)).put(batch);
        } else if (storable) {
            RetainedRecord.vacant(message.topic(), mark(stamp)).put(batch);
        } else {
            RetainedRecord.delete(batch, message.topic());
        }
    }

    private static Mark mark(Stamp stamp) {
        Version version = stamp.version();
        boolean missing = stamp.state() == State.MISSING;
        return new Mark(version.time(), version.node(), stamp.since(), missing);
    }

    private void forgetOld(@Nullable Archive archive) {
        for (Stamp stamp : versions().forget(RetainedVersions.REMEMBERED)) {
            forgotten += versions().isEarly(stamp) ? 1 : 0;
            if (archive != null) {
                RetainedRecord.delete(archive.journal().record(), TopicName.of(stamp.topic()));
            }
        }
    }

    /** Removals that were forgotten before their time, since this was asked for last. */
    synchronized int forgotten() {
        int count = forgotten;
        forgotten = 0;
        return count;
    }

    @Override
    public List<Known> known(String after, int size) {
        return versions().known(after, size);
    }

    @Override
    public @Nullable Known known(String topic) {
        Stamp stamp = versions().get(topic);
        return stamp == null || stamp.state() == State.MISSING
                ? null
                : new Known(topic, stamp.version());
    }

    @Override
    public boolean wants(String topic, Version version) {
        return versions().isNews(topic, version, true);
    }

    @Override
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

    private void forget(TopicName topic) {
        Message before = messages.remove(topic);
        bytes.addAndGet(before == null ? 0 : -before.size());
    }

    /** A message that was stored. */
    void restore(Message message) {
        messages.put(message.topic(), message);
        bytes.addAndGet(message.size());
    }

    /** A change that was stored; false if it is of no use to a node that is alone. */
    boolean restore(RetainedRecord record, Message message) {
        boolean vacant = record.isVacant();
        if (!vacant) {
            restore(message);
        }
        if (versions == null) {
            return !vacant;
        }
        String topic = message.topic().toString();
        Mark mark = record.mark();
        if (mark == null) {
            Version version = versions.ofOld(record.content().arrived());
            versions.restore(new Stamp(topic, version, State.HELD, 0));
        } else {
            State none = mark.missing() ? State.MISSING : State.REMOVED;
            State state = vacant ? none : State.HELD;
            Version version = new Version(mark.time(), mark.node());
            versions.restore(new Stamp(topic, version, state, mark.since()));
        }
        return true;
    }

    private boolean hasRoomFor(Message message) {
        Message before = messages.get(message.topic());
        long freed = before == null ? 0 : before.size();
        return (before != null || messages.size() < limits.retainedMessages())
                && bytes.get() - freed + message.size() <= limits.retainedBytes();
    }

    Replay<Message> replay(TopicFilter filter) {
        return messages.replay(filter);
    }

    /** Forgets some of those that expired. */
    synchronized void purge(int maxSteps, long now, @Nullable Archive archive) {
        messages.purge(
                maxSteps,
                message -> {
                    if (!message.isExpired(now)) {
                        return false;
                    }
                    if (messages.remove(message.topic(), message)) {
                        bytes.addAndGet(-message.size());
                        expired(message.topic(), archive);
                    }
                    return false;
                });
        if (versions != null) {
            forgetOld(archive);
        }
        if (archive != null) {
            archive.journal().flush();
        }
    }

    /** Every node notices by itself; what is older must not come back. */
    private void expired(TopicName topic, @Nullable Archive archive) {
        Stamp known = versions == null ? null : versions.get(topic.toString());
        Stamp stamp = null;
        if (versions != null && known != null) {
            stamp = versions.set(known.topic(), known.version(), State.REMOVED);
        }
        if (archive == null) {
            return;
        }
        Batch batch = archive.journal().record();
        if (stamp != null && archive.journal().accepts()) {
            RetainedRecord.vacant(topic, mark(stamp)).put(batch);
        } else {
            RetainedRecord.delete(batch, topic);
        }
    }

    int size() {
        return messages.size();
    }

    long bytes() {
        return bytes.get();
    }
}
