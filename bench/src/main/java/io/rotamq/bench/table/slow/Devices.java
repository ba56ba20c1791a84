package io.rotamq.bench.table.slow;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.process.FleetProcess;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Commands;
import io.rotamq.tools.bench.report.FleetEvent;
import io.rotamq.tools.bench.report.FleetResult;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** The fleet of {@code rotamq bench fleet} at a {@link Site}. */
final class Devices {
    static final int SMALL = 1_500;
    static final int LARGE = 15_000;

    /**
     * No load balancer keeps the devices away from a node that refuses them, so some choose it
     * several times in a row. With the usual delay, those would decide when the last one is back.
     */
    static final String QUICK_RETRY = "--retry-delay=1s";

    private static final int SOURCE_ADDRESSES = 4;

    private final Harness harness;
    private final Site site;
    private final List<Node> nodes;
    private final FleetProcess fleet;

    /**
     * Returns once all are connected. The fleet's own publisher and worker start at the first node.
     *
     * @param count before --scale
     */
    Devices(Harness harness, Site site, List<Node> nodes, int count, String... options)
            throws IOException {
        this.harness = harness;
        this.site = site;
        this.nodes = nodes;
        site.addGroup(Site.NAME);
        Build build = harness.build();
        fleet =
                new FleetProcess(
                        build.workspace(),
                        // Linux shares the CPU among sessions first.
                        build.launcher().through(List.of("setsid")),
                        Site.NAME,
                        nodes.stream().map(Node::address).toList(),
                        Commands.of(
                                "--devices=" + harness.scaled(count),
                                "--recovery-timeout=600s",
                                IntStream.rangeClosed(1, SOURCE_ADDRESSES)
                                        .mapToObj(host -> "--source-address=127.0.1." + host)
                                        .toList(),
                                List.of(options)),
                        harness::progress);
        fleet.awaitSteps();
    }

    void begin(String event) throws IOException {
        fleet.send("begin " + event);
        fleet.awaitSteps();
    }

    void cut() throws IOException {
        fleet.send("cut");
    }

    /** Waits until all are back, and ends the event. */
    void end() throws IOException {
        fleet.send("end");
        fleet.awaitSteps();
    }

    /**
     * Verifies and disconnects the fleet, and returns the events after its first connect. Its
     * errors are noted, and fail the table unless they are the baseline's.
     */
    List<FleetEvent> finish() throws IOException {
        fleet.send("verify");
        fleet.awaitSteps();
        FleetResult result = fleet.finish();
        String broker = site.cluster().name();
        for (String error : result.errors()) {
            if (broker.equals(harness.build().name())) {
                harness.fail(broker + ", " + error + ".");
            } else {
                harness.note(broker + ", " + error + ".");
            }
        }
        return result.events().stream().skip(1).toList();
    }

    /** The devices whose connections to these nodes ended during the event. */
    long cutOffAt(List<Node> some, FleetEvent event) {
        return some.stream()
                .mapToLong(node -> event.attempts().droppedByNode().get(nodes.indexOf(node)))
                .sum();
    }
}
