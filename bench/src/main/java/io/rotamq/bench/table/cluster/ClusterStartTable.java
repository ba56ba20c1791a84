package io.rotamq.bench.table.cluster;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** How soon after its last node starts a cluster from a folder is ready. One trial each. */
public final class ClusterStartTable implements Table {
    /** The time that an operator needs to reach the last machine. */
    private static final Duration HEAD_START = Duration.ofSeconds(5);

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Start of the last node", "All accept clients, s", "All report ready, s");
        List<Node> nodes = harness.build().prepareFromFolder();
        startAll(harness, "A new cluster", nodes);
        nodes.forEach(Node::kill);
        startAll(harness, "After SIGKILL of all nodes", nodes);
        nodes.getLast().wipe();
        startLast(harness, "With an empty disk", nodes);
        nodes.forEach(Node::kill);
    }

    private static void startAll(Harness harness, String label, List<Node> nodes)
            throws IOException {
        for (Node node : nodes.subList(0, nodes.size() - 1)) {
            node.launch();
        }
        startLast(harness, label, nodes);
    }

    private static void startLast(Harness harness, String label, List<Node> nodes)
            throws IOException {
        Wait.pause(HEAD_START);
        long start = System.nanoTime();
        nodes.getLast().launch();
        nodes.forEach(Node::awaitReady);
        double listening = Wait.secondsSince(start);
        for (Node node : nodes) {
            Wait.until(
                    node.name() + " to report ready",
                    Wait.LIMIT,
                    Duration.ofMillis(100),
                    () -> node.text("GET", "/health/ready", null).startsWith("ready"));
        }
        harness.row(label, listening, Wait.secondsSince(start));
    }
}
