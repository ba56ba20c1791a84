package io.rotamq.server.stream;

import io.rotamq.api.MessageViews;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.FormerStream;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.server.group.conversion.GroupConversion;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Streams, groups and stored messages as the admin API shows them. */
public final class StreamViews {
    private static final double MILLIS = 1_000;

    private StreamViews() {}

    public static Map<String, Object> of(StreamStatus stream) {
        Map<String, Object> view = StreamOptions.describe(stream.definition());
        if (stream.definition().isRetiring()) {
            view.put("retiring", true);
        }
        view.put("messages", stream.unpurged());
        view.put("bytes", stream.bytes());
        view.put("offsets", stream.partitions().stream().map(StreamViews::offsets).toList());
        view.put("unavailable-partitions", stream.unavailablePartitions());
        view.put("unreachable", stream.unreachable());
        view.put("subscriptions", stream.groups().stream().map(StreamViews::of).toList());
        return view;
    }

    public static Map<String, Object> of(GroupStatus group) {
        Map<String, Object> view = StreamOptions.describe(group.definition());
        view.put("paused", group.definition().paused());
        GroupDefinition definition = group.definition();
        if (!definition.formerStreams().isEmpty()) {
            view.put(
                    "former-streams",
                    definition.formerStreams().stream().map(FormerStream::name).toList());
        }
        if (definition.change() != null) {
            view.put(
                    "later-streams",
                    definition.changes().stream()
                            .map(each ->
                                    Map.of(
                                            "name",
                                            each.stream(),
                                            "filter",
                                            each.filter().toString()))
                            .toList());
        }
        view.put("consumers", group.workers());
        view.put("lag", group.lag());
        view.put("in-flight", group.inFlight());
        view.put("oldest-unacknowledged-seconds", group.oldestAge() / MILLIS);
        view.put("blocked-keys", group.blockedKeys());
        Map<String, Long> counts = new LinkedHashMap<>();
        group.counts()
                .forEach((counter, count) -> counts.put(counter.label().replace('_', '-'), count));
        view.put("counts", counts);
        view.put("cursors", group.partitions().stream().map(StreamViews::cursor).toList());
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
        MessageViews.putContent(view, record.properties(), record.payload());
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

    public static Map<String, Object> of(GroupConversion.Outcome outcome) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("stream", StreamOptions.describe(outcome.stream()));
        view.put("subscription", StreamOptions.describe(outcome.definition()));
        view.put("stream-created", outcome.streamCreated());
        view.put("dry-run", outcome.dryRun());
        view.put("warnings", outcome.warnings());
        return view;
    }

    static Map<String, Object> offsets(StreamStatus.PartitionStatus partition) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("partition", partition.partition());
        view.put("start", partition.start());
        view.put("end", partition.end());
        view.put("messages", partition.end() - partition.start() - partition.purged());
        view.put("bytes", partition.bytes());
        if (partition.leader() != null) {
            view.put("leader", partition.leader());
        }
        return view;
    }

    private static Map<String, Object> cursor(GroupStatus.Progress progress) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("partition", progress.partition());
        view.put("position", progress.position());
        view.put("lag", progress.lag());
        view.put("in-flight", progress.inFlight());
        view.put("oldest-unacknowledged-seconds", progress.oldestAge() / MILLIS);
        if (progress.activeWorker() != null) {
            view.put("active-consumer", progress.activeWorker());
        }
        view.put("blocked", progress.blocked().oldest());
        return view;
    }
}
