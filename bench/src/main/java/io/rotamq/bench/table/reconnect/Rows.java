package io.rotamq.bench.table.reconnect;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Rival;
import io.rotamq.bench.process.Target;
import io.rotamq.tools.bench.report.Figure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures one setup at each broker in turn, and prints its rows. */
final class Rows {
    private final Harness harness;
    private final Brokers brokers;
    private final Setup setup;
    private final List<Event> events;
    private final Map<String, List<Outcome>> byBroker = new LinkedHashMap<>();

    Rows(Harness harness, Brokers brokers, Setup setup, List<Event> events) {
        this.harness = harness;
        this.brokers = brokers;
        this.setup = setup;
        this.events = events;
    }

    void measure() throws IOException {
        for (int run = 0; run < harness.runs(); run++) {
            for (Build build : harness.builds()) {
                Target broker = brokers.rotamq(build, setup);
                run(broker);
                for (Node node : broker.nodes()) {
                    node.wipe();
                }
            }
            if (setup.kind().hasPeer() && harness.wantsRivals()) {
                try (Rival mosquitto = brokers.mosquitto(setup.kind())) {
                    run(mosquitto);
                }
            }
        }
        for (Event event : events) {
            byBroker.forEach((broker, all) ->
                    print(broker, all.stream().filter(o -> o.event() == event).toList()));
        }
    }

    private void run(Target broker) throws IOException {
        String subject = broker.name() + " in \"" + setup.label() + "\"";
        harness.progress(subject);
        Trial.Result result = new Trial(harness, setup, broker).run(events);
        byBroker.computeIfAbsent(broker.name(), _ -> new ArrayList<>()).addAll(result.outcomes());
        for (String error : result.errors()) {
            if (broker.name().equals(harness.build().name())) {
                harness.fail(subject + ", " + error + ".");
            } else {
                harness.note(subject + ", " + error + ".");
            }
        }
        if (!result.liveHeaps().isEmpty()) {
            harness.note(
                    "%s: the live heap of the fullest node, before the first cut and after each, was %s MiB."
                            .formatted(subject, String.join(", ", result.liveHeaps())));
        }
        double limit = result.errors().isEmpty() ? Brokers.loginLimit(setup.kind(), broker) : 0;
        if (limit > 0) {
            Outcome start = result.outcomes().getFirst();
            double rate = start.back() / start.seconds();
            harness.note(
                    "%s: %s logins a second, which is %s %% of the %s that the check of a login allows."
                            .formatted(
                                    subject,
                                    Figure.format(rate),
                                    Math.round(100 * rate / limit),
                                    Figure.format(limit)));
        }
    }

    /** Shows the medians, but the worst run for recovery and for the connections that were cut. */
    private void print(String broker, List<Outcome> runs) {
        if (runs.isEmpty()) {
            return;
        }
        int devices = harness.scaled(setup.devices());
        Outcome worst = runs.stream().min(Comparator.comparingLong(Outcome::back)).orElseThrow();
        harness.row(
                setup.label(),
                worst.event().label,
                broker,
                devices,
                worst.back() < devices
                        ? Figure.format(worst.back())
                                + " after "
                                + Math.round(worst.seconds())
                                + " s"
                        : Sample.median(runs, Outcome::seconds),
                Sample.median(runs, Outcome::cpuMillis),
                Sample.median(runs, Outcome::generatorCpuMillis),
                Sample.median(runs, Outcome::attemptsPerDevice),
                worst.event() == Event.ROLLING_RESTART
                        ? ""
                        : runs.stream().mapToLong(Outcome::othersCutOff).max().orElseThrow(),
                Sample.median(runs, Outcome::ackP99));
    }
}
