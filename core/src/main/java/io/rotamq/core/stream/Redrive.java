package io.rotamq.core.stream;

import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.durablegroup.DeadLetters;
import io.rotamq.core.job.deadletter.queue.DeadLetterQueue;
import io.rotamq.core.job.deadletter.queue.StoredDeadLetter;
import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.failure.RedrivenJob;
import io.rotamq.core.job.retry.DeadLetterSink;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.plaingroup.strategy.RoutingKeys;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.purge.LetterOrigin;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Sends dead letters back to the group that gave them up, and to no other: through its stream if
 * the group is durable now, otherwise through its backlog. Runs on the dead-letter stream's shard.
 */
public final class Redrive implements DeadLetterQueue.Groups {
    private final Streams streams;
    private final int shard;

    Redrive(Streams streams, int shard) {
        this.streams = streams;
        this.shard = shard;
    }

    /** The cursor in the dead-letter stream in which earlier releases recorded their redrives. */
    public static String cursorName(GroupDefinition group) {
        return "redrive-" + group.id();
    }

    @Override
    public Map<String, String> earlierCursors() {
        Catalog catalog = streams.catalog();
        Map<String, String> names = new LinkedHashMap<>();
        for (StreamDefinition stream : catalog.streams()) {
            for (GroupDefinition each : stream.groups()) {
                names.put(each.group().toString(), cursorName(each));
            }
        }
        return names;
    }

    @Override
    public long storeBytes() {
        return streams.deadLetterBytes();
    }

    @Override
    public Map<String, String> currentNames() {
        return streams.changes().currentNames();
    }

    @Override
    public boolean areKeptElsewhere(String stream, TopicName topic) {
        return streams.catalog().hasOnlyCopies(stream, topic);
    }

    @Override
    public void sendBack(StoredDeadLetter letter, String id, Callback<Boolean> then) {
        if (BridgeSessions.isBridge(letter.group())) {
            then.done(true); // a bridge sends its letters itself, and then has them marked
            return;
        }
        SubscriptionFilter group =
                SubscriptionFilter.parse(
                        currentNames().getOrDefault(letter.group(), letter.group()));
        if (group == null) {
            then.failed(
                    StreamException.conflict("dead letter " + id + " names no group; discard it"));
            return;
        }
        Publish original = letter.redriven(id);
        Catalog catalog = streams.catalog();
        StreamDefinition stream = catalog.serving(group).orElse(null);
        if (stream == null) {
            streams.host()
                    .deadLetters(shard)
                    .redrive(
                            group,
                            original,
                            letter.publisher(),
                            outcome -> report(group, outcome, then));
            return;
        }
        GroupDefinition definition = stream.group(group).orElseThrow();
        List<StreamDefinition> later = catalog.laterStreams(definition);
        // During a change it is a later job. The new stream has no other group to keep it from.
        GroupDefinition reader = definition.changed();
        if (reader.filter().matches(original.topic())) {
            append(letter, id, later.isEmpty() ? stream : later.getLast(), reader.id(), then);
        } else {
            then.failed(
                    StreamException.conflict(
                            "dead letter %s has the topic %s, which the group's filter %s no longer matches; it is kept until you discard it"
                                    .formatted(id, original.topic(), reader.filter())));
        }
    }

    private void append(
            StoredDeadLetter letter,
            String id,
            StreamDefinition stream,
            long target,
            Callback<Boolean> then) {
        Publish original = letter.redriven(id);
        String key =
                isFrom(stream, letter)
                        ? letter.added().getOrDefault(Catalog.ORIGINAL_KEY, "")
                        : new RoutingKeys(stream.key())
                                .keyOf(
                                        new Message(
                                                original, new Publisher(letter.publisher()), 0, 0));

        Stream capture = streams.capture(stream);
        if (capture == null) {
            then.failed(StreamException.notFound("stream " + stream.name() + " has been deleted"));
            return;
        }
        capture.append(
                key,
                record(letter, id, stream, key, target),
                shard,
                stored -> {
                    if (stored) {
                        then.done(true);
                    } else {
                        then.failed(
                                StreamException.unavailable(
                                        "the disk is nearly full or has failed, or a partition has"
                                                + " no leader; the dead letters are kept"));
                    }
                });
    }

    /** A plain group's message has had no id yet, and gets that of its new place. */
    private static byte[] record(
            StoredDeadLetter letter, String id, StreamDefinition stream, String key, long target) {
        return JobId.parse(
                        Objects.requireNonNullElseGet(
                                letter.jobId(), () -> earlierId(letter, stream)))
                .map(job ->
                        new RedrivenJob(job, letter.jobTime(), id)
                                .encode(letter.original(), letter.publisher(), key, target))
                .orElseGet(() -> withoutId(letter, id, key, target));
    }

    private static byte[] withoutId(StoredDeadLetter letter, String id, String key, long target) {
        byte[] record = StreamRecord.encode(letter.redriven(id), letter.publisher(), key, target);
        // During a change it has no target, by which the gate would know that it is no repeat.
        if (target == 0 && !letter.publisher().startsWith("$")) {
            StreamRecord.exempt(record);
        }
        return record;
    }

    /** False for a letter from a deleted stream of that name, which may have had another key. */
    private static boolean isFrom(StreamDefinition stream, StoredDeadLetter letter) {
        return LetterOrigin.of(stream)
                .covers(
                        letter.added().getOrDefault(DeadLetters.ORIGINAL_STREAM, ""),
                        letter.record().time());
    }

    /** Earlier releases wrote only the job's place. */
    private static String earlierId(StoredDeadLetter letter, StreamDefinition stream) {
        Map<String, String> added = letter.added();
        return isFrom(stream, letter)
                ? stream.id()
                        + "-"
                        + added.get("original-partition")
                        + "-"
                        + added.get("original-offset")
                : "";
    }

    private static void report(
            SubscriptionFilter group, DeadLetterSink.Outcome outcome, Callback<Boolean> then) {
        switch (outcome) {
            case PUBLISHED -> then.done(true);
            case UNMATCHED ->
                    then.failed(
                            StreamException.conflict(
                                    group
                                            + " has no worker that could take a message; start a"
                                            + " worker, or make the group durable. The dead letters"
                                            + " are kept"));
            case REFUSED ->
                    then.failed(
                            StreamException.unavailable(
                                    group
                                            + " has no room for more messages now; try again when"
                                            + " its backlog has shrunk. The other dead letters are"
                                            + " kept"));
        }
    }
}
