package io.rotamq.bench.table.slow;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Throttle;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.report.Figure;
import io.rotamq.tools.bench.report.FleetEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the clients of the other two nodes see while the stream's leader is slow for --duration.
 * Each row has a new cluster, because a node that was slow does not lead again for a while.
 */
public final class SlowLeaderTable implements Table {
    static final Duration SYNC_DELAY = Duration.ofMillis(500);

    private enum Slowness {
        SLOW("Slow syncs"),
        FROZEN("Frozen syncs"),
        FROZEN_ETCD_LEADER("Frozen syncs, leads etcd"),
        STARVED("A twentieth of a core");

        final String label;

        Slowness(String label) {
            this.label = label;
        }
    }

    /** When the slowness began and ended, and when the cluster was whole again. */
    private record Times(long start, long healed, long settled) {}

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Leader",
                "Broker",
                "p50 before, ms",
                "Usual again, s",
                "p50 then, ms",
                "p99 then, ms",
                "Longest wait, s",
                "Refused",
                "Cut off",
                "No job for, s",
                "Jobs repeated",
                "Its devices back, s");
        for (Slowness slowness : Slowness.values()) {
            for (int run = 0; run < harness.runs() && harness.wants(slowness.label); run++) {
                addRows(harness, slowness);
            }
        }
    }

    private static void addRows(Harness harness, Slowness slowness) throws IOException {
        for (Build build : harness.builds()) {
            harness.progress(build.name() + ": " + slowness.label);
            try (Site site = new Site(harness, build, slowness != Slowness.STARVED);
                    Pool pool = new Pool(harness, site, Pool.SHORT_JOB)) {
                addRow(harness, slowness, site, pool);
            }
        }
    }

    private static void addRow(Harness harness, Slowness slowness, Site site, Pool pool)
            throws IOException {
        Node leader = site.leader();
        List<Node> others = site.others(leader);
        site.etcd(slowness == Slowness.FROZEN_ETCD_LEADER ? leader : others.getFirst())
                .lead(site.nodes());
        List<Node> leaderLast = Stream.concat(others.stream(), Stream.of(leader)).toList();
        Devices devices =
                new Devices(harness, site, leaderLast, Devices.SMALL, Devices.QUICK_RETRY);
        pool.startAt(others);
        Bystanders bystanders = Bystanders.at(others);
        Times times;
        Waits waits;
        try (bystanders) {
            Wait.pause(seconds(harness.warmupSeconds()));
            devices.begin(slowness.label);
            times = slowDown(harness, slowness, site, leader);
            devices.end();
            waits = bystanders.waits();
        }
        FleetEvent event = devices.finish().getFirst();
        long start = times.start();
        double usual =
                waits.between(start - seconds(harness.warmupSeconds() / 2).toNanos(), start)
                        .percentile(50);
        double usualAgain = waits.secondsUntil(usual, start, times.healed());
        Waits then = waits.between(times.healed() - (times.healed() - start) / 3, times.healed());
        harness.row(
                slowness.label,
                site.cluster().name(),
                usual,
                Double.isNaN(usualAgain) ? "never" : Figure.format(Math.round(usualAgain)),
                then.percentile(50),
                then.percentile(99),
                waits.between(start, times.settled()).longestSeconds(),
                bystanders.refusals(),
                bystanders.lostConnections()
                        + devices.cutOffAt(others, event)
                        + event.bystanders().publisherDrops()
                        + event.bystanders().workerDrops(),
                pool.longestIdleSeconds(start, times.settled()),
                pool.finish(),
                devices.cutOffAt(List.of(leader), event) == 0 ? "stay" : event.seconds());
    }

    private static Times slowDown(Harness harness, Slowness slowness, Site site, Node leader)
            throws IOException {
        if (!site.leader().equals(leader)) {
            throw new IOException("the stream's leader has changed during the warm-up");
        }
        long start = System.nanoTime();
        Runnable heal = () -> site.disk(leader).heal();
        switch (slowness) {
            case SLOW -> site.disk(leader).delay(SYNC_DELAY);
            case FROZEN, FROZEN_ETCD_LEADER -> site.disk(leader).freeze();
            case STARVED -> {
                Throttle throttle = new Throttle(harness.build().workspace(), leader);
                heal = () -> harness.progress("it had %.3f cores".formatted(throttle.release()));
            }
        }
        Wait.pause(seconds(harness.runSeconds()));
        long healed = System.nanoTime();
        heal.run();
        site.awaitCaughtUp(leader);
        return new Times(start, healed, System.nanoTime());
    }

    static Duration seconds(double seconds) {
        return Duration.ofMillis(Math.round(1_000 * seconds));
    }
}
