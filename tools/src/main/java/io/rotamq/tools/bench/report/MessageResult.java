package io.rotamq.tools.bench.report;

import java.util.List;
import java.util.stream.Stream;

/**
 * The result of a scenario that publishes.
 *
 * @param groups empty unless jobs take time
 */
public record MessageResult(
        Throughput throughput,
        Latency latencyMs,
        Latency ackLatencyMs,
        Counts counts,
        List<GroupResult> groups,
        Cost cost,
        List<String> errors,
        List<String> warnings,
        List<Interval> timeline)
        implements Result {
    @Override
    public List<Figure> figures() {
        Stream<Figure> figures =
                Stream.of(
                        Figure.of(
                                "Published",
                                "%s/s (%s messages)",
                                throughput.publishedPerSecond(),
                                throughput.published()),
                        Figure.of(
                                "Delivered",
                                "%s/s (%s messages)",
                                throughput.deliveredPerSecond(),
                                throughput.delivered()),
                        latencyMs.figure("Delivery latency"),
                        ackLatencyMs.figure("Ack latency"),
                        Figure.of(
                                "Publishes",
                                "%s refused, %s unacknowledged",
                                counts.refused(),
                                counts.unacknowledged()),
                        Figure.of(
                                "Deliveries",
                                "%s missing, %s duplicate, %s out of order, %s foreign",
                                counts.missing(),
                                counts.duplicates(),
                                counts.outOfOrder(),
                                counts.foreign()),
                        Figure.of(
                                "Per subscriber",
                                "%s to %s messages",
                                counts.minPerSubscriber(),
                                counts.maxPerSubscriber()));
        return Stream.of(
                        figures,
                        cost.figures("delivery").stream(),
                        groups.stream().flatMap(group -> group.figures().stream()))
                .flatMap(part -> part)
                .toList();
    }

    @Override
    public List<Chart> charts() {
        return List.of(
                Chart.of(
                        "Messages per second",
                        timeline,
                        new Chart.Series("published", Interval::publishedPerSecond),
                        new Chart.Series("delivered", Interval::deliveredPerSecond)),
                Chart.ofLatency("Delivery latency, ms", timeline));
    }
}
