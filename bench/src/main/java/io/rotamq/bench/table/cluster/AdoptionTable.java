package io.rotamq.bench.table.cluster;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.time.Duration;

/** How soon after a replicated node is killed its sessions are served elsewhere. One trial each. */
public final class AdoptionTable implements Table {
    private static final int CLIENTS = 20;

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Sessions on the dead node",
                "Slowest of 20 clients served, s",
                "All handed over, s");
        if (harness.wants("small")) {
            trial(harness, harness.scaled(10_000));
        }
        if (harness.wants("large")) {
            trial(harness, harness.scaled(100_000));
        }
    }

    private static void trial(Harness harness, int sessions) throws IOException {
        Cluster cluster = harness.cluster("cluster.replicas=3");
        Node victim = cluster.nodes().getLast();
        Node survivor = cluster.nodes().getFirst();
        harness.progress("creating " + sessions + " sessions");
        Probe.createSessions(victim.address(), sessions, AdoptionTable::name, AdoptionTable::name);
        int step = sessions / CLIENTS;
        try (Probe publisher = Probe.connect(victim.address(), "publisher", 0)) {
            for (int i = 0; i < CLIENTS; i++) {
                publisher.publish(name(i * step), "queued");
            }
        }
        cluster.awaitSettled();

        long start = System.nanoTime();
        victim.kill();
        Probe.inParallel(CLIENTS, i -> resume(survivor, name(i * step)));
        double served = Wait.secondsSince(start);
        harness.progress(
                "clients served after " + Math.round(served) + " s; handing over the rest");
        Wait.until(
                "the adoption to end",
                Duration.ofMinutes(10),
                Duration.ofMillis(250),
                () -> !survivor.text("GET", "/health/ready", null).contains("adopt"));
        harness.row(sessions, served, Wait.secondsSince(start));
        cluster.nodes().forEach(Node::kill);
    }

    private static String name(int index) {
        return "device" + index;
    }

    private static void resume(Node node, String clientId) throws IOException {
        try (Probe client = Probe.connectWithRetries(node.address(), clientId, 3_600)) {
            if (!client.sessionPresent() || !"queued".equals(client.receive(Wait.LIMIT))) {
                throw new IOException(clientId + " has lost its session or its message");
            }
        }
    }
}
