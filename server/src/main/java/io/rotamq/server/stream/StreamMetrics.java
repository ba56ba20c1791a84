package io.rotamq.server.stream;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.SlotStatus;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.server.monitoring.metrics.CardinalityLimit;
import io.rotamq.server.monitoring.metrics.LabelValues;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metrics of each stream and durable group. */
public final class StreamMetrics implements MetricsSource {
    private static final Logger LOG = LoggerFactory.getLogger(StreamMetrics.class);

    private static final double MILLIS = 1_000;

    private final StreamService streams;
    private final CardinalityLimit<StreamGroup> limit =
            new CardinalityLimit<>(StreamGroup::name, each -> each.status().lag());

    private record StreamGroup(String stream, GroupStatus status) {
        String name() {
            return status.definition().group().toString();
        }
    }

    public StreamMetrics(StreamService streams) {
        this.streams = streams;
    }

    @Override
    public void collect(MetricsSink sink) {
        try {
            report(sink, streams.listLocal());
        } catch (StreamException e) {
            LOG.warn("No metrics of streams: {}", e.getMessage());
        }
    }

    private void report(MetricsSink sink, List<StreamStatus> statuses) {
        List<StreamGroup> all = new ArrayList<>();
        for (StreamStatus stream : statuses) {
            String name = stream.definition().name();
            stream(sink.with("stream", name), stream);
            slots(sink.with("stream", name), streams.slotStatus(name));
            stream.groups().forEach(each -> all.add(new StreamGroup(name, each)));
        }
        List<StreamGroup> selected = limit.select(all);
        selected.forEach(each -> group(sink, each.stream(), each.status()));
        sink.gauge(
                "rotamq_stream_subscriptions_omitted",
                "Durable groups without series of their own because of the cardinality limit",
                all.size() - selected.size());
        sink.gauge(
                "rotamq_stream_dispatch_memory_bytes",
                "Estimated heap of all durable groups",
                streams.dispatchBudget().used());
        sink.gauge(
                "rotamq_stream_dispatch_memory_limit_bytes",
                "The budget of heap for all durable groups",
                streams.dispatchBudget().capacity());
    }

    private static void stream(MetricsSink sink, StreamStatus stream) {
        sink.gauge("rotamq_stream_messages", "Messages retained", stream.unpurged());
        sink.gauge("rotamq_stream_bytes", "Bytes retained, before compression", stream.bytes());
        sink.counter("rotamq_stream_appended_total", "Messages stored", stream.appended());
        MetricsSink gate = sink.prefixed("rotamq_stream_gate_");
        stream.gate()
                .forEach((figure, value) -> {
                    if (figure.isCounter()) {
                        gate.counter(figure.label() + "_total", figure.description(), value);
                    } else {
                        gate.gauge(figure.label(), figure.description(), value);
                    }
                });
    }

    private static void slots(MetricsSink sink, SlotStatus slots) {
        if (!slots.places().isEmpty()) {
            sink.gauge(
                    "rotamq_stream_slots",
                    "Slots that its partitions are spread over",
                    slots.slots());
            sink.gauge(
                    "rotamq_stream_moving_partitions",
                    "Partitions that are moving to another slot",
                    slots.moving());
            sink.gauge(
                    "rotamq_stream_leader_busy",
                    "1 while publishes queue at one of its leaders",
                    slots.busyLeader().isEmpty() ? 0 : 1);
        }
    }

    private static void group(MetricsSink scrape, String stream, GroupStatus status) {
        GroupDefinition definition = status.definition();
        MetricsSink sink =
                scrape.prefixed("rotamq_stream_subscription_")
                        .with("stream", stream)
                        .with("share", LabelValues.bounded(definition.share()))
                        .with("filter", LabelValues.bounded(definition.filter().toString()));
        sink.gauge("lag", "Unfinished jobs", status.lag());
        sink.gauge("in_flight", "Jobs that workers have and have not settled", status.inFlight());
        sink.gauge(
                "oldest_unacknowledged_seconds",
                "Age of the oldest unfinished job",
                status.oldestAge() / MILLIS);
        sink.gauge(
                "blocked_keys",
                "Keys whose jobs cannot be sent even to a free worker",
                status.blockedKeys());
        sink.gauge("consumers", "Connected workers", status.workers().size());
        sink.gauge("paused", "1 while it is paused", definition.paused() ? 1 : 0);
        status.counts()
                .forEach((counter, count) ->
                        sink.counter(counter.label() + "_total", counter.description(), count));
    }
}
