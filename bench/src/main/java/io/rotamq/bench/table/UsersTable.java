package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** How soon a tenth of 100,000 generated users is connected again after a SIGKILL of all nodes. */
final class UsersTable implements Table {
    private static final String CLOSED = "security.allow-anonymous=false";
    private static final int BATCH = 1_000;
    private static final int EVERY = 10;

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Broker",
                "Users",
                "Generating, s",
                "Heap per user, bytes",
                "Clients",
                "Ready, s",
                "All connected, s");
        if (harness.wants("Standalone")) {
            restart(harness, "Standalone", List.of(harness.rotamq(CLOSED)));
        }
        if (harness.wants("Three replicas")) {
            restart(
                    harness,
                    "Three replicas",
                    harness.cluster(CLOSED, "cluster.replicas=3", "cluster.replication.port=0")
                            .nodes());
        }
    }

    private static void restart(Harness harness, String label, List<Node> nodes)
            throws IOException {
        int users = harness.scaled(100_000);
        long empty = nodes.getFirst().jvm().liveBytes();
        long begun = System.nanoTime();
        List<String> secrets = generate(nodes.getFirst(), users);
        double generating = Wait.secondsSince(begun);
        for (Node node : nodes) {
            Wait.until(
                    "the users in etcd",
                    () ->
                            node.text("GET", "/metrics", null)
                                    .contains("\nrotamq_access_unmirrored_records 0"));
        }
        long heap = (nodes.getFirst().jvm().liveBytes() - empty) / users;
        harness.progress("restarting");
        nodes.forEach(Node::kill);
        begun = System.nanoTime();
        for (Node node : nodes) {
            node.launch();
        }
        nodes.forEach(Node::awaitReady);
        double ready = Wait.secondsSince(begun);
        Queue<Probe> connected = new ConcurrentLinkedQueue<>();
        Probe.inParallel(
                users / EVERY,
                i ->
                        Wait.until(
                                "the login of " + name(i * EVERY),
                                () ->
                                        connected.add(
                                                Probe.logIn(
                                                        nodes.get(i % nodes.size()).address(),
                                                        name(i * EVERY),
                                                        secrets.get(i * EVERY)))));
        harness.row(
                label, users, generating, heap, connected.size(), ready, Wait.secondsSince(begun));
        nodes.forEach(Node::kill);
        connected.forEach(Probe::close);
    }

    private static List<String> generate(Node node, int users) throws IOException {
        List<String> secrets = new ArrayList<>();
        for (int from = 0; from < users; from += BATCH) {
            String names =
                    IntStream.range(from, Math.min(users, from + BATCH))
                            .mapToObj(i -> '"' + name(i) + '"')
                            .collect(Collectors.joining(","));
            JsonNode answer =
                    node.request(
                            "POST",
                            "/api/v1/users",
                            "{\"generate\":true,\"names\":[" + names + "]}");
            secrets.addAll(answer.findValuesAsString("password"));
        }
        return secrets;
    }

    private static String name(int index) {
        return "device-" + index;
    }
}
