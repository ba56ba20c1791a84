package io.rotamq.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.stream.deadletter.StoredDeadLetter;
import io.rotamq.core.stream.dispatch.DeadLetters;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.model.SubscriptionStatus;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.server.api.PropertyViews;
import io.rotamq.server.config.settings.StreamOptions;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Streams, subscriptions and stored messages as the admin API shows them. */
public final class StreamViews {
    private static final double MILLIS = 1_000;

    private StreamViews() {}

    public static Map<String, Object> of(StreamStatus stream) {
        Map<String, Object> view = StreamOptions.describe(stream.definition());
        view.put("messages", stream.messages());
        view.put("bytes", stream.bytes());
        view.put("offsets", stream.partitions().stream().map(StreamViews::offsets).toList());
        view.put("unavailable-partitions", stream.unavailablePartitions());
        view.put("unreachable", stream.unreachable());
        view.put("subscriptions", stream.subscriptions().stream().map(StreamViews::of).toList());
        return view;
    }

    public static Map<String, Object> of(SubscriptionStatus subscription) {
        Map<String, Object> view = StreamOptions.describe(subscription.definition());
        view.put("paused", subscription.definition().paused());
        view.put("consumers", subscription.consumers());
        view.put("lag", subscription.lag());
        view.put("in-flight", subscription.inFlight());
        view.put("oldest-unacknowledged-seconds", subscription.oldestAge() / MILLIS);
        view.put("blocked-keys", subscription.blockedKeys());
        Map<String, Long> counts = new LinkedHashMap<>();
        subscription
                .counts()
                .forEach((counter, count) -> counts.put(counter.label().replace('_', '-'), count));
        view.put("counts", counts);
        view.put("cursors", subscription.partitions().stream().map(StreamViews::cursor).toList());
        return view;
    }

    /** A payload that is not UTF-8 text is given in Base64. */
    public static Map<String, Object> of(int partition, StreamRecord record) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("partition", partition);
        view.put("offset", record.offset());
        view.put("time", Instant.ofEpochMilli(record.time()).toString());
        view.put("topic", record.topic().toString());
        view.put("key", record.key());
        view.put("publisher", record.publisher());
        view.put("qos", record.qos());
        withContent(view, record.properties(), record);
        if (record.isExempt() && record.publisher().equals(GateOptions.REJECTING_CLIENT)) {
            view.put("rejected", rejection(record));
        }
        return view;
    }

    /** The gate's properties follow the publisher's, so the last of a name counts. */
    private static Map<String, Object> rejection(StreamRecord record) {
        Map<String, String> added = new HashMap<>();
        UserProperties.decode(record.properties())
                .forEach(each -> added.put(each.name(), each.value()));
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("reason", added.getOrDefault("rejected-reason", ""));
        view.put("key", added.getOrDefault(Catalog.ORIGINAL_KEY, ""));
        return view;
    }

    /** A dead letter with the topic, publisher and properties of its original. */
    public static Map<String, Object> of(DeadLetterService.Letter letter) {
        StoredDeadLetter stored = letter.stored();
        Map<String, String> added = stored.added();
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("id", letter.id());
        view.put("time", Instant.ofEpochMilli(stored.record().time()).toString());
        view.put("reason", added.getOrDefault("dead-letter-reason", ""));
        view.put("detail", added.getOrDefault("dead-letter-detail", ""));
        view.put("attempts", number(added, "dead-letter-attempts"));
        view.put("consumer", added.getOrDefault("dead-letter-consumer", ""));
        view.put("topic", stored.topic().toString());
        view.put("publisher", stored.publisher());
        String stream = added.get(DeadLetters.ORIGINAL_STREAM);
        if (stream != null) {
            Map<String, Object> origin = new LinkedHashMap<>();
            origin.put("stream", stream);
            origin.put("partition", number(added, "original-partition"));
            origin.put("offset", number(added, "original-offset"));
            view.put("key", added.getOrDefault(Catalog.ORIGINAL_KEY, ""));
            view.put("origin", origin);
        }
        return withContent(view, stored.properties(), stored.record());
    }

    /** A client may connect under the broker's name for dead letters, and send anything. */
    private static long number(Map<String, String> properties, String name) {
        String text = properties.getOrDefault(name, "");
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    public static Map<String, Object> of(GroupConversion.Outcome outcome) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("stream", StreamOptions.describe(outcome.stream()));
        view.put("subscription", StreamOptions.describe(outcome.subscription()));
        view.put("stream-created", outcome.streamCreated());
        view.put("dry-run", outcome.dryRun());
        view.put("warnings", outcome.warnings());
        return view;
    }

    private static Map<String, Object> withContent(
            Map<String, Object> view, byte[] properties, StreamRecord record) {
        view.putAll(PropertyViews.of(properties));
        view.put("user-properties", UserProperties.decode(properties));
        try {
            view.put(
                    "payload",
                    UTF_8.newDecoder().decode(ByteBuffer.wrap(record.payload())).toString());
        } catch (CharacterCodingException e) {
            view.put("payload-base64", Base64.getEncoder().encodeToString(record.payload()));
        }
        return view;
    }

    static Map<String, Object> offsets(StreamStatus.PartitionStatus partition) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("partition", partition.partition());
        view.put("start", partition.start());
        view.put("end", partition.end());
        view.put("bytes", partition.bytes());
        if (partition.leader() != null) {
            view.put("leader", partition.leader());
        }
        return view;
    }

    private static Map<String, Object> cursor(SubscriptionStatus.Progress progress) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("partition", progress.partition());
        view.put("position", progress.position());
        view.put("lag", progress.lag());
        view.put("in-flight", progress.inFlight());
        view.put("oldest-unacknowledged-seconds", progress.oldestAge() / MILLIS);
        if (progress.activeConsumer() != null) {
            view.put("active-consumer", progress.activeConsumer());
        }
        view.put("blocked", progress.blocked().oldest());
        return view;
    }
}
