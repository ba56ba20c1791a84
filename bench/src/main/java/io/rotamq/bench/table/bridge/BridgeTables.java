package io.rotamq.bench.table.bridge;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.bench.process.Rival;
import io.rotamq.bench.process.Target;
import io.rotamq.launcher.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * How fast a bridge drains a queue of QoS 1 messages into Mosquitto. The queue is filled while that
 * broker is stopped, so that the publishers neither limit the rate nor compete for the processor.
 */
public final class BridgeTables {

    private static final int TOPICS = 100;
    private static final Duration ROUND_TRIP = Duration.ofMillis(50);
    private static final String END = "t/end";

    private BridgeTables() {}

    /** RotaMQ's bridge and Mosquitto's, in turn. */
    public static void rate(Harness harness) throws IOException {
        harness.header("Messages/s", "RotaMQ", "Mosquitto");
        for (String version : List.of("5", "3.1.1")) {
            for (boolean delayed : List.of(false, true)) {
                String label = "MQTT " + version + (delayed ? ", 50 ms round trip" : ", loopback");
                if (harness.wants(label)) {
                    compare(harness, label, version, delayed);
                }
            }
        }
        harness.note(
                "Both Mosquittos allow 100 messages in flight. MQTT 3.1.1 cannot tell that to"
                        + " RotaMQ, which sends 500.");
    }

    private static void compare(Harness harness, String label, String version, boolean delayed)
            throws IOException {
        int messages = harness.scaled(delayed ? 5_000 : 100_000);
        try (Rival remote = remote(harness);
                DelayLine line = new DelayLine(remote.address().port(), ROUND_TRIP);
                Probe watcher = watcher(remote)) {
            int port = delayed ? line.port() : remote.address().port();
            Node ours = node(harness, harness.build(), port, version);
            try (Rival theirs =
                    harness.rivals()
                            .mosquitto(
                                    "set_tcp_nodelay true",
                                    "connection far",
                                    "address 127.0.0.1:" + port,
                                    "topic t/# out 1",
                                    "notifications false",
                                    "bridge_protocol_version "
                                            + (version.equals("5") ? "mqttv50" : "mqttv311"))) {
                awaitRoute(ours, watcher);
                awaitRoute(theirs, watcher);
                drain(
                        harness,
                        ours,
                        remote,
                        watcher,
                        delayed ? messages : 3 * messages); // warms the JVM up
                List<double[]> runs = new ArrayList<>();
                for (int run = 0; run < harness.runs(); run++) {
                    runs.add(
                            new double[] {
                                drain(harness, ours, remote, watcher, messages),
                                drain(harness, theirs, remote, watcher, messages)
                            });
                }
                harness.row(
                        label,
                        Sample.median(runs, run -> run[0]),
                        Sample.median(runs, run -> run[1]));
            }
            ours.wipe();
        }
    }

    /** Five million messages under a heap of 256 MiB, counted at the far end. */
    public static void queue(Harness harness) throws IOException {
        int messages = harness.scaled(5_000_000);
        try (Rival remote = remote(harness)) {
            Node node =
                    node(harness, harness.build().withHeap("256m"), remote.address().port(), "5");
            node.request("POST", "/api/v1/bridges/far/pause", "{}");
            long start = System.nanoTime();
            for (int part = 0; part < 10; part++) {
                harness.fill(node, TOPICS, messages / 10);
            }
            double fillRate = messages / Wait.secondsSince(start);
            long queued = queued(node);
            double heap = node.jvm().liveMebibytes();
            node.request("POST", "/api/v1/bridges/far/resume", "{}");
            double seconds =
                    Wait.until(
                            "the queue to drain",
                            Duration.ofMinutes(20),
                            Duration.ofMillis(500),
                            () -> {
                                long left = queued(node);
                                harness.progress(left + " queued");
                                return left == 0;
                            });
            try (Probe counter = Probe.connect(remote.address(), "counter", 0)) {
                counter.subscribe(List.of("$SYS/broker/publish/messages/received"));
                Wait.until(
                        "Mosquitto to have counted " + messages,
                        () ->
                                Long.toString(messages)
                                        .equals(counter.receive(Duration.ofSeconds(1))));
            }
            harness.header("Queued", "Fill, messages/s", "Heap, MiB", "Drain, messages/s");
            harness.row(queued, fillRate, heap, messages / seconds);
        }
    }

    private static long queued(Node node) throws IOException {
        return node.request("GET", "/api/v1/bridges/far", null).at("/queue/messages").asLong();
    }

    private static Rival remote(Harness harness) throws IOException {
        return harness.rivals().mosquitto("set_tcp_nodelay true", "sys_interval 1");
    }

    private static Probe watcher(Rival remote) throws IOException {
        Probe watcher = Probe.connect(remote.address(), "watcher", 0);
        watcher.subscribe(List.of(END));
        return watcher;
    }

    private static Node node(Harness harness, Build build, int port, String version)
            throws IOException {
        Path file =
                Files.writeString(
                        harness.directory().resolve("bridge.yaml"),
                        "bridges: [{name: far, addresses: '127.0.0.1:%d', protocol: %s, ack-timeout: 10m, topics: [{pattern: 't/#'}]}]"
                                .formatted(port, version));
        return build.node("--config=" + file);
    }

    private static void awaitRoute(Target source, Probe watcher) throws IOException {
        mark(source);
        awaitMark(watcher);
    }

    /** Messages per second. A bridge keeps its order, so the mark is the last to arrive. */
    private static double drain(
            Harness harness, Target source, Rival remote, Probe watcher, int messages)
            throws IOException {
        remote.processes().getFirst().signal("STOP");
        harness.fill(source, TOPICS, messages);
        mark(source);
        long start = System.nanoTime();
        remote.processes().getFirst().signal("CONT");
        awaitMark(watcher);
        double rate = messages / Wait.secondsSince(start);
        harness.progress("  %s: %.0f/s".formatted(source.name(), rate));
        return rate;
    }

    private static void mark(Target source) throws IOException {
        try (Probe publisher = Probe.connect(source.address(), "marker", 0)) {
            publisher.publish(END, "");
        }
    }

    private static void awaitMark(Probe watcher) throws IOException {
        if (watcher.receive(Wait.LIMIT) == null) {
            throw new IOException("the bridge has not drained its queue");
        }
    }
}
