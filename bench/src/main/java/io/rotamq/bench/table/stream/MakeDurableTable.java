package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * The time and the live heap of {@code groups make-durable}, by the size of the backlog. Each heap
 * sample is a full collection, so the time comes from a run of its own.
 */
public final class MakeDurableTable implements Table {
    private static final int KEYS = 1_000;
    private static final String GROUP = "$share/g/t/#";

    @Override
    public void measure(Harness harness) throws IOException {
        Build build = harness.build().withHeap("256m");
        harness.header(
                "Strategy", "Jobs", "Time, s", "Heap before, MiB", "Peak, MiB", "Heap samples");
        for (String strategy : List.of("round_robin_per_group", "key_shared")) {
            if (harness.wants(strategy)) {
                addRow(harness, build, strategy, harness.scaled(100_000));
                addRow(harness, build, strategy, harness.scaled(1_000_000));
            }
        }
    }

    private static void addRow(Harness harness, Build build, String strategy, int jobs)
            throws IOException {
        Node timed = withBacklog(harness, build, strategy, jobs);
        long start = System.nanoTime();
        makeDurable(build, timed).awaitExit();
        double seconds = Wait.secondsSince(start);
        verifyAndWipe(timed, jobs);

        Node sampled = withBacklog(harness, build, strategy, jobs);
        double before = sampled.jvm().liveMebibytes();
        DoubleSummaryStatistics during = new DoubleSummaryStatistics();
        Child command = makeDurable(build, sampled);
        do {
            during.accept(sampled.jvm().liveMebibytes());
            harness.progress("moving; at most %.1f MiB so far".formatted(during.getMax()));
        } while (command.isAlive());
        command.awaitExit();
        verifyAndWipe(sampled, jobs);
        harness.row(strategy, jobs, seconds, before, during.getMax(), during.getCount());
    }

    private static Node withBacklog(Harness harness, Build build, String strategy, int jobs)
            throws IOException {
        Node node = build.node("sharing.default-strategy=" + strategy);
        Probe.createSessions(node.address(), 1, _ -> "worker", _ -> GROUP);
        harness.fill(node, KEYS, jobs);
        return node;
    }

    private static Child makeDurable(Build build, Node node) throws IOException {
        return build.workspace()
                .spawn(
                        "make-durable",
                        build.launcher()
                                .command("groups", "make-durable", GROUP, "--admin", node.admin()));
    }

    private static void verifyAndWipe(Node node, int jobs) throws IOException {
        Wait.until(
                "the stream to hold " + jobs + " jobs",
                () ->
                        node.request("GET", "/api/v1/streams/g/subscriptions/g", null)
                                        .required("lag")
                                        .asLong()
                                == jobs);
        node.wipe();
    }
}
