package io.rotamq.bench.table;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Queues far larger than a heap of 256 MiB: filling, restart, draining and adoption. A group gets
 * every message, and a paused subscriber a tenth of them. They are filled once; the other figures
 * start from copies of the data directory, taken at a tenth and at the end. The rows ending in
 * "-small" have a million messages, and run only if none ending in "-large" is selected.
 */
final class PagingTable implements Table {
    private static final int PARTS = 10;
    private static final int TOPICS = 1_000;
    private static final int EXPIRY = 86_400;
    private static final Duration REPLICATION_LIMIT = Duration.ofMinutes(15);

    /** A data directory as a SIGKILL would leave it, and the heap in use at that time. */
    private record Image(int messages, Path data, double heapMebibytes) {}

    @Override
    public void measure(Harness harness) throws IOException {
        Build build = harness.build().withHeap("256m");
        boolean large =
                Stream.of("drain", "restart", "adoption")
                        .anyMatch(row -> harness.wants(row + "-large"));
        String size = large ? "-large" : "-small";
        int part = harness.scaled(large ? 1_000_000 : 100_000);
        harness.header(
                Stream.concat(
                                Stream.of("Messages/s by tenth of " + part * PARTS),
                                IntStream.rangeClosed(1, PARTS).mapToObj(Integer::toString))
                        .toArray(String[]::new));
        List<Image> images = fill(harness, build.node(), part);
        if (harness.wants("drain" + size)) {
            drain(harness, prepare(build, "drain", images.getLast()).start(), part);
        }
        if (harness.wants("restart" + size)) {
            harness.header("Backlog", "Heap, MiB", "Restart, s");
            for (Image image : images) {
                harness.row(
                        image.messages(), image.heapMebibytes(), restart(harness, build, image));
            }
        }
        if (harness.wants("adoption" + size)) {
            harness.header(
                    "Backlog on the dead node",
                    "First message to a subscriber, s",
                    "To a worker, s");
            for (Image image : images) {
                adopt(harness, cluster(harness, build, image), image);
            }
        }
    }

    private static List<Image> fill(Harness harness, Node node, int part) throws IOException {
        List<Object> rates = new ArrayList<>(List.of("Fill"));
        List<Image> images = new ArrayList<>();
        Probe.createSessions(node.address(), 1, _ -> "worker", _ -> "$share/g/t/#");
        try (Probe paused = Probe.connect(node.address(), "subscriber", EXPIRY)) {
            paused.subscribe(IntStream.range(0, TOPICS / 10).mapToObj(i -> "t/" + i).toList());
            for (int done = 1; done <= PARTS; done++) {
                long start = System.nanoTime();
                harness.fill(node, TOPICS, part);
                rates.add(rate(harness, "filled", done, part, start));
                if (done == 1 || done == PARTS) {
                    images.add(image(harness, node, done * part));
                }
            }
        }
        harness.row(rates.toArray());
        node.wipe();
        return images;
    }

    private static double rate(Harness harness, String verb, int done, int part, long start) {
        double rate = part / Wait.secondsSince(start);
        harness.progress("%s %d of %d parts, at %.0f/s".formatted(verb, done, PARTS, rate));
        return rate;
    }

    private static Image image(Harness harness, Node node, int messages) throws IOException {
        Path data = Files.createTempDirectory(harness.directory(), "image-");
        node.process().signal("STOP");
        copy(node.data(), data);
        node.process().signal("CONT");
        return new Image(messages, data, node.jvm().liveMebibytes());
    }

    /** Table files never change, so they are linked. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path file : tree.toList()) {
                Path target = to.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else if (file.toString().endsWith(".sst")) {
                    Files.createLink(target, file);
                } else if (Files.isRegularFile(file)) {
                    Files.copy(file, target);
                }
            }
        }
    }

    private static Node prepare(Build build, String name, Image image) throws IOException {
        Node node = build.prepare(name, List.of());
        copy(image.data(), node.data());
        return node;
    }

    private static void drain(Harness harness, Node node, int part) throws IOException {
        List<Object> rates = new ArrayList<>(List.of("Drain, after a SIGKILL"));
        try (Probe worker = Probe.connect(node.address(), "worker", EXPIRY)) {
            for (int done = 1; done <= PARTS; done++) {
                long start = System.nanoTime();
                for (int i = 0; i < part; i++) {
                    expectMessage(worker);
                }
                rates.add(rate(harness, "drained", done, part, start));
            }
        }
        harness.row(rates.toArray());
        node.wipe();
    }

    private static double restart(Harness harness, Build build, Image image) throws IOException {
        List<Double> seconds = new ArrayList<>();
        for (int run = 0; run < harness.runs(); run++) {
            Node node = prepare(build, "restart", image);
            long start = System.nanoTime();
            node.start();
            seconds.add(Wait.secondsSince(start));
            harness.progress("restarted in %.2f s".formatted(seconds.getLast()));
            node.wipe();
        }
        return Sample.median(seconds, Double::doubleValue);
    }

    /** The last node has the image. Replicating it is far quicker than filling a cluster. */
    private static Cluster cluster(Harness harness, Build build, Image image) throws IOException {
        Cluster cluster = build.prepareCluster("cluster.replicas=3");
        List<Node> nodes = cluster.nodes();
        copy(image.data(), nodes.getLast().data());
        for (Node node : nodes) {
            node.launch();
        }

        AtomicInteger polls = new AtomicInteger();
        Wait.until(
                "the image to be replicated",
                REPLICATION_LIMIT,
                Duration.ofMillis(500),
                () -> {
                    if (polls.getAndIncrement() % 20 == 0) {
                        harness.progress("replicating " + image.messages() + " messages");
                    }
                    nodes.stream()
                            .filter(node -> !node.process().isAlive())
                            .forEach(Node::awaitReady); // throws with its log
                    return cluster.isSettled();
                });
        return cluster;
    }

    private static void adopt(Harness harness, Cluster cluster, Image image) throws IOException {
        List<String> clients = List.of("subscriber", "worker");
        double[] seconds = new double[clients.size()];
        harness.progress("killing its node");
        long start = System.nanoTime();
        cluster.nodes().getLast().kill();
        Probe.inParallel(
                clients.size(),
                i -> {
                    try (Probe client =
                            Probe.connectWithRetries(cluster.address(), clients.get(i), EXPIRY)) {
                        expectMessage(client);
                        seconds[i] = Wait.secondsSince(start);
                    }
                });
        harness.row(image.messages(), seconds[0], seconds[1]);
        cluster.kill();
    }

    private static void expectMessage(Probe client) throws IOException {
        if (client.receive(Duration.ofMinutes(1)) == null) {
            throw new IOException("a queued message did not arrive");
        }
    }
}
