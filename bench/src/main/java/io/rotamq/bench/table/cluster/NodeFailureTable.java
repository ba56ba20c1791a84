package io.rotamq.bench.table.cluster;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** How soon an unreplicated cluster notices a failed node, and serves its client elsewhere. */
public final class NodeFailureTable implements Table {
    private record Trial(double linkDown, double served, double removed) {}

    @Override
    public void measure(Harness harness) throws IOException {
        Cluster cluster = harness.cluster();
        harness.header(
                "Node", "Link down, s", "Client receives elsewhere, s", "Removed from etcd, s");
        for (String signal : List.of("KILL", "STOP")) {
            List<Trial> trials = new ArrayList<>();
            for (int i = 0; i < harness.runs(); i++) {
                harness.progress("SIG" + signal + ", trial " + (i + 1));
                trials.add(trial(cluster, signal, signal + i));
            }
            harness.row(
                    "SIG" + signal,
                    Sample.median(trials, Trial::linkDown),
                    Sample.median(trials, Trial::served),
                    Sample.median(trials, Trial::removed));
        }
    }

    private static Trial trial(Cluster cluster, String signal, String name) throws IOException {
        Node survivor = cluster.nodes().getFirst();
        Node victim = cluster.nodes().getLast();
        Trial trial;
        try (Probe publisher = Probe.connect(cluster.nodes().get(1).address(), "publisher", 0);
                Probe client = Probe.connect(victim.address(), name, 0)) {
            client.subscribe(List.of(name));
            client.awaitRoute(publisher, name);
            victim.process().signal(signal);
            long start = System.nanoTime();
            CompletableFuture<Double> linkDown = untilCleared(survivor, victim, "reachable");
            CompletableFuture<Double> removed = untilCleared(survivor, victim, "registered");
            try (Probe again = Probe.connectWithRetries(survivor.address(), name, 0)) {
                again.subscribe(List.of(name + "/again"));
                again.awaitRoute(publisher, name + "/again");
                double served = Wait.secondsSince(start);
                trial = new Trial(linkDown.join(), served, removed.join());
            }
        }
        victim.restart();
        cluster.awaitSettled();
        return trial;
    }

    private static CompletableFuture<Double> untilCleared(Node observer, Node victim, String flag) {
        Wait.Condition cleared =
                () ->
                        observer.clusterStatus()
                                .path("peers")
                                .valueStream()
                                .noneMatch(peer ->
                                        peer.path("node").asString().equals(victim.name())
                                                && peer.path(flag).asBoolean());
        return CompletableFuture.supplyAsync(
                () -> Wait.until("the node not to be " + flag, cleared),
                Thread::startVirtualThread);
    }
}
