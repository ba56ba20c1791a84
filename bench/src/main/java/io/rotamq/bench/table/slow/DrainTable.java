package io.rotamq.bench.table.slow;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.report.Figure;
import io.rotamq.tools.bench.report.FleetEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What the clients of the other two nodes see while each node in turn is drained and restarted. A
 * long job takes --duration.
 */
public final class DrainTable implements Table {
    /** The default of --rate. */
    private static final int CLIENTS_PER_SECOND = 100;

    /** The default of --job-timeout, by which it exceeds the time of a job. */
    private static final Duration JOB_MARGIN = Duration.ofSeconds(20);

    private record Load(String label, int devices, Duration jobTime) {}

    /** What the bystanders saw of one node's restart. */
    private record Restart(Waits waits, int refusals, int lostConnections) {}

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Load",
                "Broker",
                "Devices",
                "All restarted, s",
                "PUBACK p99, ms",
                "Longest wait, s",
                "Refused",
                "Cut off",
                "Jobs repeated");
        for (Load load :
                List.of(
                        new Load("Small fleet", Devices.SMALL, Pool.SHORT_JOB),
                        new Load(
                                "Long jobs",
                                Devices.SMALL,
                                SlowLeaderTable.seconds(harness.runSeconds())),
                        new Load("Large fleet", Devices.LARGE, Pool.SHORT_JOB))) {
            for (int run = 0; run < harness.runs() && harness.wants(load.label()); run++) {
                addRows(harness, load);
            }
        }
    }

    private static void addRows(Harness harness, Load load) throws IOException {
        for (Build build : harness.builds()) {
            harness.progress(build.name() + ": " + load.label());
            try (Site site = new Site(harness, build, false);
                    Pool pool = new Pool(harness, site, load.jobTime())) {
                addRow(harness, load, site, pool);
            }
        }
    }

    private static void addRow(Harness harness, Load load, Site site, Pool pool)
            throws IOException {
        List<Node> nodes = site.nodes();
        Devices devices = new Devices(harness, site, nodes, load.devices(), Devices.QUICK_RETRY);
        // Each runner then moves once, to the node that was restarted first.
        pool.startAt(site.others(nodes.getFirst()));
        Wait.pause(SlowLeaderTable.seconds(harness.warmupSeconds()));
        long start = System.nanoTime();
        List<Restart> restarts = new ArrayList<>();
        for (Node node : nodes) {
            restarts.add(restart(harness, load, site, node, devices));
        }
        double seconds = Wait.secondsSince(start);
        List<FleetEvent> events = devices.finish();
        long cutOff = restarts.stream().mapToInt(Restart::lostConnections).sum();
        for (int i = 0; i < nodes.size(); i++) {
            cutOff += devices.cutOffAt(site.others(nodes.get(i)), events.get(i));
        }
        Waits waits =
                new Waits(
                        restarts.stream()
                                .flatMap(each -> each.waits().publishes().stream())
                                .toList());
        harness.row(
                load.label(),
                site.cluster().name(),
                harness.scaled(load.devices()),
                seconds,
                waits.percentile(99),
                waits.longestSeconds(),
                restarts.stream().mapToInt(Restart::refusals).sum(),
                cutOff,
                pool.finish());
    }

    private static Restart restart(
            Harness harness, Load load, Site site, Node node, Devices devices) throws IOException {
        try (Bystanders bystanders = Bystanders.at(site.others(node))) {
            devices.begin("restart of " + node.name());
            long start = System.nanoTime();
            node.drain(CLIENTS_PER_SECOND, load.jobTime().plus(JOB_MARGIN));
            long drained = System.nanoTime();
            node.process().stop();
            long stopped = System.nanoTime();
            node.start();
            site.awaitCaughtUp(node);
            devices.end();
            long end = System.nanoTime();
            Waits waits = bystanders.waits().between(start, end);
            harness.progress(
                    "the longest wait was %s s in the drain of %s, %s s in its stop and %s s in its start"
                            .formatted(
                                    Figure.format(waits.between(start, drained).longestSeconds()),
                                    node.name(),
                                    Figure.format(waits.between(drained, stopped).longestSeconds()),
                                    Figure.format(waits.between(stopped, end).longestSeconds())));
            return new Restart(waits, bystanders.refusals(), bystanders.lostConnections());
        }
    }
}
