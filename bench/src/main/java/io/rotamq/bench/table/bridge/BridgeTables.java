package io.rotamq.bench.table.bridge;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.bench.process.Rival;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.Wait;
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
    private static final int WIDE_WINDOW = 10_000;

    /**
     * @param wide whether all brokers allow a window that the round trip does not limit
     */
    private record Line(String label, boolean delayed, boolean wide, int messages) {}

    private static final List<Line> LINES =
            List.of(
                    new Line("loopback", false, false, 100_000),
                    new Line("loopback, wide window", false, true, 100_000),
                    new Line("50 ms round trip", true, false, 5_000),
                    new Line("50 ms round trip, wide window", true, true, 50_000));

    private BridgeTables() {}

    /** RotaMQ's bridge and Mosquitto's, in turn. */
    public static void rate(Harness harness) throws IOException {
        harness.header("Messages/s", "RotaMQ", "Mosquitto");
        for (String version : List.of("5", "3.1.1")) {
            for (Line line : LINES) {
                String label = "MQTT " + version + ", " + line.label();
                if (harness.wants(label)) {
                    compare(harness, label, version, line);
                }
            }
        }
        harness.note(
                "RotaMQ's queue is on disk, Mosquitto's in memory. Both Mosquittos are set to 100"
                        + " messages in flight. MQTT 3.1.1 cannot tell that to RotaMQ, which sends"
                        + " 500. The wide window is 10,000 on all three. With the round trip, a"
                        + " window of 100 allows at most 2,000 messages a second. The bridge of"
                        + " Mosquitto 2.0.11 exceeds the remote Receive Maximum, and RotaMQ's keeps"
                        + " to it, so only the wide lines compare like with like.");
    }

    private static void compare(Harness harness, String label, String version, Line line)
            throws IOException {
        int messages = harness.scaled(line.messages());
        String window = "max_inflight_messages " + (line.wide() ? WIDE_WINDOW : 100);
        try (Rival remote = harness.rivals().mosquitto("set_tcp_nodelay true", window);
                DelayLine delay = new DelayLine(remote.address().port(), ROUND_TRIP);
                Probe watcher = watcher(remote)) {
            int port = line.delayed() ? delay.port() : remote.address().port();
            String options =
                    "protocol: " + version + (line.wide() ? ", max-inflight: " + WIDE_WINDOW : "");
            Node ours = node(harness, harness.build(), port, options);
            try (Rival theirs =
                    harness.rivals()
                            .mosquitto(
                                    "set_tcp_nodelay true",
                                    window,
                                    "connection far",
                                    "address 127.0.0.1:" + port,
                                    "topic t/# out 1",
                                    "notifications false",
                                    "bridge_protocol_version "
                                            + (version.equals("5") ? "mqttv50" : "mqttv311"))) {
                awaitRoute(ours, watcher);
                awaitRoute(theirs, watcher);
                int warmUp = line.delayed() && !line.wide() ? messages : 3 * messages;
                drain(harness, ours, remote, watcher, warmUp);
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
        try (Rival remote = harness.rivals().mosquitto("set_tcp_nodelay true", "sys_interval 1")) {
            Build small = harness.build().withHeap("256m");
            Node node = node(harness, small, remote.address().port(), "protocol: 5");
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
            long arrived = received(remote);
            harness.header(
                    "Queued", "Arrived", "Fill, messages/s", "Heap, MiB", "Drain, messages/s");
            harness.row(queued, arrived, fillRate, heap, messages / seconds);
            if (arrived < messages) {
                throw new IOException("only " + arrived + " of " + messages + " have arrived");
            }
        }
    }

    /** Mosquitto publishes its count, in intervals, for as long as that changes. */
    private static long received(Rival remote) throws IOException {
        try (Probe counter = Probe.connect(remote.address(), "counter", 0)) {
            counter.subscribe(List.of("$SYS/broker/publish/messages/received"));
            long count = 0;
            for (String next; (next = counter.receive(Duration.ofSeconds(5))) != null; ) {
                count = Long.parseLong(next);
            }
            return count;
        }
    }

    private static long queued(Node node) throws IOException {
        return node.request("GET", "/api/v1/bridges/far", null).at("/queue/messages").asLong();
    }

    private static Probe watcher(Rival remote) throws IOException {
        Probe watcher = Probe.connect(remote.address(), "watcher", 0);
        watcher.subscribe(List.of(END));
        return watcher;
    }

    private static Node node(Harness harness, Build build, int port, String options)
            throws IOException {
        Path file =
                Files.writeString(
                        harness.directory().resolve("bridge.yaml"),
                        "bridges: [{name: far, addresses: '127.0.0.1:%d', %s, ack-timeout: 10m, topics: [{pattern: 't/#'}]}]"
                                .formatted(port, options));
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
