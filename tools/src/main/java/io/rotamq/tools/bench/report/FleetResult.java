package io.rotamq.tools.bench.report;

import java.util.ArrayList;
import java.util.List;

/**
 * The result of a fleet's run.
 *
 * @param events never empty; the first is the first connect
 * @param verifications how often the commands, statuses and messages were checked
 * @param acknowledged the readings and jobs that the broker had acknowledged by the last check
 * @param timeline with the devices that are back as connects, and the publisher's latency
 */
public record FleetResult(
        int devices,
        List<FleetEvent> events,
        int verifications,
        long acknowledged,
        List<String> errors,
        List<String> warnings,
        List<Interval> timeline)
        implements Result {
    @Override
    public Latency latencyMs() {
        return events.getFirst().attempts().latencyMs();
    }

    @Override
    public Cost cost() {
        return events.getFirst().cost();
    }

    @Override
    public List<Figure> figures() {
        List<Figure> figures = new ArrayList<>();
        events.forEach(event -> figures.addAll(event.figures(devices)));
        if (errors.isEmpty() && verifications > 0) {
            figures.add(
                    Figure.of(
                            "Verified",
                            "every device's command and status, and %s readings and jobs",
                            acknowledged));
        }
        return figures;
    }

    @Override
    public List<Chart> charts() {
        return List.of(
                Chart.of(
                        "Devices",
                        timeline,
                        new Chart.Series("back", each -> (double) each.connects())),
                Chart.ofLatency("The bystander's PUBACK latency, ms", timeline));
    }
}
