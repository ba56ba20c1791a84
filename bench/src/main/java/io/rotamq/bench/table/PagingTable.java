package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.launcher.Wait;
import io.rotamq.tools.bench.load.RunListener;
import java.io.IOException;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/** Queues far larger than a heap of 256 MiB: filling, restart, draining and adoption. */
final class PagingTable implements Table {
    private static final String HEAP = "256m";
    private static final String GROUP = "$share/g/t/#";
    private static final int PARTS = 10;
    private static final int EXPIRY = 86_400;

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Backlog",
                "Fill, slowest tenth, /s",
                "Fill, fastest, /s",
                "Heap, MiB",
                "Restart, s",
                "Drain, slowest tenth, /s",
                "Drain, fastest, /s");
        if (harness.wants("backlog-small")) {
            backlog(harness, harness.scaled(1_000_000));
        }
        if (harness.wants("backlog-large")) {
            backlog(harness, harness.scaled(10_000_000));
        }
        harness.header(
                "Queued on the dead node", "First message to a subscriber, s", "To a worker, s");
        if (harness.wants("adoption-small")) {
            adoption(harness, harness.scaled(100_000));
        }
        if (harness.wants("adoption-large")) {
            adoption(harness, harness.scaled(1_000_000));
        }
    }

    private static void backlog(Harness harness, int messages) throws IOException {
        Node node = harness.build().withHeap(HEAP).node();
        Probe.createSessions(node.address(), 1, _ -> "worker", _ -> GROUP);
        DoubleSummaryStatistics fill = fill(harness, node, messages);
        double heap = node.jvm().liveBytes() / (double) (1 << 20);

        node.kill();
        long start = System.nanoTime();
        node.start();
        double restart = Wait.secondsSince(start);

        DoubleSummaryStatistics drain = new DoubleSummaryStatistics();
        try (Probe worker = Probe.connect(node.address(), "worker", EXPIRY)) {
            for (int part = 1; part <= PARTS; part++) {
                start = System.nanoTime();
                for (int i = 0; i < messages / PARTS; i++) {
                    expectMessage(worker);
                }
                drain.accept((double) messages / PARTS / Wait.secondsSince(start));
                harness.progress("drained " + part + " of " + PARTS + " parts");
            }
        }
        harness.row(
                messages,
                fill.getMin(),
                fill.getMax(),
                heap,
                restart,
                drain.getMin(),
                drain.getMax());
        node.kill();
    }

    /** Returns the rates of the parts, in messages per second. */
    private static DoubleSummaryStatistics fill(Harness harness, Node node, int messages)
            throws IOException {
        String load = "share --publishers 10 --topics 1000 --messages " + messages / PARTS;
        DoubleSummaryStatistics rates = new DoubleSummaryStatistics();
        for (int part = 1; part <= PARTS; part++) {
            long start = System.nanoTime();
            harness.verify(node, load, harness.run(node, load, new RunListener() {}));
            rates.accept((double) messages / PARTS / Wait.secondsSince(start));
            harness.progress("filled " + part + " of " + PARTS + " parts");
        }
        return rates;
    }

    private static void adoption(Harness harness, int messages) throws IOException {
        Cluster cluster = harness.build().withHeap(HEAP).cluster("cluster.replicas=3");
        Node victim = cluster.nodes().getLast();
        Node survivor = cluster.nodes().getFirst();
        cluster.awaitSettled();
        Probe.createSessions(victim.address(), 1, _ -> "worker", _ -> GROUP);
        try (Probe paused = Probe.connect(victim.address(), "subscriber", EXPIRY)) {
            paused.subscribe(List.of("t/#"));
            fill(harness, victim, messages);
            cluster.awaitSettled();

            long start = System.nanoTime();
            victim.kill();
            double[] seconds = new double[2];
            Probe.inParallel(
                    seconds.length,
                    i -> {
                        try (Probe client =
                                Probe.connectWithRetries(
                                        survivor.address(),
                                        i == 0 ? "subscriber" : "worker",
                                        EXPIRY)) {
                            expectMessage(client);
                            seconds[i] = Wait.secondsSince(start);
                        }
                    });
            harness.row(messages, seconds[0], seconds[1]);
        }
        cluster.nodes().forEach(Node::kill);
    }

    private static void expectMessage(Probe client) throws IOException {
        if (client.receive(Duration.ofMinutes(1)) == null) {
            throw new IOException("a queued message did not arrive");
        }
    }
}
