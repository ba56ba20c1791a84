package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/**
 * How long a group's new key, filter and partitions hold a publisher up, under a small heap and
 * with a large backlog. The publisher sends its next message as soon as it has the last PUBACK.
 */
public final class ChangeTable implements Table {
    private static final int KEYS = 1_000;
    private static final int BASELINE_PUBLISHES = 200;
    private static final String GROUP = "/api/v1/group?share=g";

    @Override
    public void measure(Harness harness) throws IOException {
        Build build = harness.build().withHeap("256m");
        harness.header(
                "Broker",
                "Backlog",
                "Longest PUBACK before, ms",
                "During the change, ms",
                "Request, s");
        if (harness.wants("Standalone")) {
            addRow(harness, "Standalone", build.node());
        }
        if (harness.wants("Three replicas")) {
            addRow(harness, "Three replicas", build.cluster("cluster.replicas=3"));
        }
    }

    private static void addRow(Harness harness, String label, Target broker) throws IOException {
        int jobs = harness.scaled(10_000_000);
        Node node = broker.nodes().getFirst();
        node.request(
                "POST",
                "/api/v1/groups",
                """
                {"share": "g", "filter": "t/#", "key": "topic-level:2"}
                """);
        harness.fill(broker, KEYS, jobs);
        try (Probe device = Probe.connect(broker.nodes().getLast().address(), "device", 0)) {
            int published = 0;
            double before = 0;
            for (; published < BASELINE_PUBLISHES; published++) {
                before = Math.max(before, publish(device));
            }
            CompletableFuture<Double> request =
                    CompletableFuture.supplyAsync(() -> change(node), Thread::startVirtualThread);
            double during = 0;
            for (; !request.isDone(); published++) {
                during = Math.max(during, publish(device));
            }
            harness.row(label, jobs, before, during, request.join());
            JsonNode group = node.request("GET", GROUP, null);
            if (group.at("/change/later-jobs").asLong(0) == 0
                    || group.at("/waiting/messages").asLong() != (long) jobs + published) {
                harness.fail(
                        label
                                + ": of "
                                + (jobs + published)
                                + " jobs, the group has "
                                + group.path("change"));
            }
        }
        for (Node each : broker.nodes()) {
            each.wipe();
        }
    }

    /** Returns the milliseconds until the PUBACK. */
    private static double publish(Probe device) throws IOException {
        long start = System.nanoTime();
        device.publish("t/device", "job");
        return Wait.secondsSince(start) * 1e3;
    }

    /** Returns the seconds until the answer. */
    private static double change(Node node) {
        long start = System.nanoTime();
        try {
            node.request(
                    "PATCH",
                    GROUP,
                    """
                    {"key": "topic", "filter": "t/+", "partitions": 4}
                    """);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Wait.secondsSince(start);
    }
}
