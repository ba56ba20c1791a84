package io.rotamq.tools.bench.report;

import java.util.ArrayList;
import java.util.List;

/**
 * How a fleet came back from one event.
 *
 * @param seconds from the start of the event until the last device was back, or the run gave up
 * @param back the devices that were back at the end
 * @param returned the devices that connected during the event, to which the cost refers
 */
public record FleetEvent(
        String name,
        double seconds,
        int back,
        int returned,
        Attempts attempts,
        Bystanders bystanders,
        Cost cost) {
    /**
     * The devices' attempts to connect.
     *
     * @param refused those answered with a negative CONNACK or SUBACK
     * @param failed those whose connection could not be opened, or was closed
     * @param droppedByNode the connections that ended after the device was back, other than by a
     *     cut
     * @param latencyMs of those that succeeded, until the device was back
     */
    public record Attempts(
            long total,
            long timedOut,
            long refused,
            long failed,
            List<Long> droppedByNode,
            Latency latencyMs) {}

    /** The publisher's wait for PUBACK, and how often it and the worker lost their connections. */
    public record Bystanders(Latency ackLatencyMs, long publisherDrops, long workerDrops) {}

    /** Says how many of the fleet's devices were back, and when. */
    public String describeRecovery(int devices) {
        return "%s of %s devices back after %s s"
                .formatted(Figure.format(back), Figure.format(devices), Figure.format(seconds));
    }

    List<Figure> figures(int devices) {
        List<Figure> figures = new ArrayList<>();
        figures.add(new Figure("Event", name));
        figures.add(new Figure("Recovery", describeRecovery(devices)));
        figures.add(
                Figure.of(
                        "Attempts",
                        "%s, of which %s timed out, %s were refused and %s failed",
                        attempts.total(),
                        attempts.timedOut(),
                        attempts.refused(),
                        attempts.failed()));
        figures.add(
                Figure.of(
                        "Cut off",
                        "devices %s, publisher %s, worker %s",
                        attempts.droppedByNode().stream().mapToLong(Long::longValue).sum(),
                        bystanders.publisherDrops(),
                        bystanders.workerDrops()));
        figures.add(attempts.latencyMs().figure("Connect latency"));
        figures.add(bystanders.ackLatencyMs().figure("Bystander's PUBACK"));
        figures.addAll(cost.figures("device"));
        return figures;
    }
}
