package io.rotamq.bench.table.slow;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.tools.bench.report.Figure;
import io.rotamq.tools.bench.report.FleetEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Whether leadership stays in place while a large fleet returns at once, with the usual disks and
 * then with three slow ones. Neither a busy machine nor equally slow disks are a reason to move it.
 */
public final class SlowDisksTable implements Table {
    private record Disks(String label, Duration delay) {}

    private record Elections(long raft, long etcd) {}

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Disks",
                "Broker",
                "Devices",
                "All back, s",
                "Elections",
                "Elections in etcd",
                "PUBACK p99, ms");
        List<Disks> rows =
                Stream.of(
                                new Disks("Usual disks", Duration.ZERO),
                                new Disks("Slow disks", SlowLeaderTable.SYNC_DELAY))
                        .filter(each -> harness.wants(each.label()))
                        .toList();
        for (int run = 0; run < harness.runs() && !rows.isEmpty(); run++) {
            for (Build build : harness.builds()) {
                try (Site site = new Site(harness, build, true)) {
                    addRows(harness, site, rows);
                }
            }
        }
    }

    private static void addRows(Harness harness, Site site, List<Disks> rows) throws IOException {
        Devices devices = new Devices(harness, site, site.nodes(), Devices.LARGE);
        List<Elections> elections = new ArrayList<>();
        for (Disks disks : rows) {
            harness.progress(site.cluster().name() + ": " + disks.label());
            Elections before = terms(site);
            site.nodes().forEach(node -> site.disk(node).delay(disks.delay()));
            devices.begin(disks.label());
            devices.cut();
            devices.end();
            site.nodes().forEach(node -> site.disk(node).heal());
            Elections after = terms(site);
            elections.add(
                    new Elections(after.raft() - before.raft(), after.etcd() - before.etcd()));
        }
        List<FleetEvent> events = devices.finish();
        int all = harness.scaled(Devices.LARGE);
        for (int i = 0; i < rows.size(); i++) {
            FleetEvent event = events.get(i);
            harness.row(
                    rows.get(i).label(),
                    site.cluster().name(),
                    all,
                    event.back() < all
                            ? Figure.format(event.back())
                                    + " after "
                                    + Math.round(event.seconds())
                                    + " s"
                            : event.seconds(),
                    elections.get(i).raft(),
                    elections.get(i).etcd(),
                    event.bystanders().ackLatencyMs().p99());
        }
    }

    /** Once the cluster has settled, all nodes know the same terms. */
    private static Elections terms(Site site) throws IOException {
        site.cluster().awaitSettled();
        return new Elections(site.terms(), site.etcdLeader().term());
    }
}
