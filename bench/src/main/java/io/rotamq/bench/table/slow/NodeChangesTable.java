package io.rotamq.bench.table.slow;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.report.Figure;
import java.io.IOException;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;

/** What the clients of the other nodes see while a node is restarted without a drain, or added. */
public final class NodeChangesTable implements Table {
    private static final String RESTARTED = " is restarted";
    private static final String ADDED = " is added";
    private static final List<String> NEW_NODES = List.of("N4", "N5");

    private interface Change {
        void make() throws IOException;
    }

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Change",
                "Broker",
                "Settled, s",
                "PUBACK p50, ms",
                "PUBACK p99, ms",
                "Longest wait, s",
                "No job for, s",
                "Refused",
                "Publishers cut off");
        for (String change : List.of(RESTARTED, ADDED)) {
            for (int run = 0; run < harness.runs() && harness.wants(change); run++) {
                addRows(harness, change);
            }
        }
    }

    private static void addRows(Harness harness, String change) throws IOException {
        for (Build build : harness.builds()) {
            try (Site site = new Site(harness, build, false);
                    Pool pool = new Pool(harness, site, Pool.SHORT_JOB)) {
                new Trial(harness, site, pool).run(change);
            }
        }
    }

    private static final class Trial {
        private final Harness harness;
        private final Site site;
        private final Pool pool;
        private final List<Node> founders;
        private final Devices devices;

        Trial(Harness harness, Site site, Pool pool) throws IOException {
            this.harness = harness;
            this.site = site;
            this.pool = pool;
            founders = site.nodes();
            devices = new Devices(harness, site, founders, Devices.SMALL, Devices.QUICK_RETRY);
        }

        void run(String change) throws IOException {
            pool.startAt(site.others(founders.getFirst()));
            Wait.pause(SlowLeaderTable.seconds(harness.warmupSeconds()));
            if (change.equals(RESTARTED)) {
                for (Node node : founders) {
                    addRow(node.name() + change, site.others(node), () -> restart(node));
                }
            } else {
                for (String node : NEW_NODES) {
                    addRow(node + change, founders, () -> add(node));
                }
            }
            devices.finish();
            harness.note("%s repeated %d jobs.".formatted(site.cluster().name(), pool.finish()));
        }

        private void restart(Node node) throws IOException {
            node.process().stop();
            node.start();
            site.awaitCaughtUp(node);
        }

        private void add(String node) throws IOException {
            site.add(node);
            site.awaitCaughtUp(site.nodes().getLast());
        }

        private void addRow(String label, List<Node> others, Change change) throws IOException {
            try (Bystanders bystanders = Bystanders.at(others)) {
                devices.begin(label);
                long start = System.nanoTime();
                change.make();
                devices.end();
                long end = System.nanoTime();
                Waits waits = bystanders.waits().between(start, end);
                showLongest(waits);
                harness.row(
                        label,
                        site.cluster().name(),
                        (end - start) / 1e9,
                        waits.percentile(50),
                        waits.percentile(99),
                        waits.longestSeconds(),
                        pool.longestIdleSeconds(start, end),
                        bystanders.refusals(),
                        bystanders.lostConnections());
            }
        }

        /** With the time of day, to find it in the nodes' logs. */
        private void showLongest(Waits waits) {
            waits.longest()
                    .ifPresent(publish ->
                            harness.progress(
                                    "the longest wait, of %s s, began at %s"
                                            .formatted(
                                                    Figure.format(waits.longestSeconds()),
                                                    LocalTime.now(ZoneId.systemDefault())
                                                            .minusNanos(
                                                                    System.nanoTime()
                                                                            - publish.due()))));
        }
    }
}
