package io.rotamq.bench.table.stream;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.load.ProcessUsage;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Packets;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A key_shared group under a small heap, with one message for each of a million keys. One worker
 * does ten jobs a second; the other must get all of its keys without waiting for it.
 */
public final class SlowMemberTable implements Table {
    private static final int WINDOW = 100;
    private static final int PUBLISHERS = 8;

    /** A worker that has had no job for this long is taken to have had all that it will get. */
    private static final double IDLE_SECONDS = 5;

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Group",
                "Keys",
                "Published/s",
                "Fast worker's keys",
                "Done after, s",
                "Delayed by the slow one",
                "Peak resident, MiB");
        for (String kind : List.of("durable", "plain")) {
            if (!harness.wants(kind)) {
                continue;
            }
            Node node =
                    harness.build()
                            .withHeap("256m")
                            .node(
                                    "sharing.default-strategy=key_shared",
                                    "sharing.key=topic-level:2");
            if (kind.equals("durable")) {
                StreamSetup.declare(node, "t", StreamSetup.PARTITIONS, "key_shared");
            }
            EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
            try {
                new Run(harness, node, loop, harness.scaled(1_000_000)).measure(kind);
            } finally {
                loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            }
            node.wipe();
        }
    }

    /**
     * The clients of one row. They run on one event loop; the measuring thread reads their counts.
     */
    private static final class Run {
        private final Harness harness;
        private final Node node;
        private final EventLoopGroup loop;
        private final int keys;
        private final AtomicInteger accepted = new AtomicInteger();
        private int published;
        private volatile @Nullable String failure;

        Run(Harness harness, Node node, EventLoopGroup loop, int keys) {
            this.harness = harness;
            this.node = node;
            this.loop = loop;
            this.keys = keys;
        }

        void measure(String kind) throws IOException {
            Worker slow = new Worker(true);
            Worker fast = new Worker(false);
            slow.connect("slow");
            fast.connect("fast");
            await("the workers to subscribe", () -> slow.subscribed && fast.subscribed);
            long start = System.nanoTime();
            for (int i = 0; i < PUBLISHERS; i++) {
                new Publisher().connect("publisher-" + i);
            }
            await("the publishers", () -> accepted.get() == keys);
            double rate = keys / Wait.secondsSince(start);
            await("the fast worker", () -> Wait.secondsSince(fast.latest) > IDLE_SECONDS);
            int alone = fast.jobs.get();
            double seconds = (fast.latest - start) / 1e9;
            harness.progress(kind + ": the fast worker has done " + alone + " keys");
            loop.execute(slow::catchUp);
            await("all keys", () -> fast.jobs.get() + slow.jobs.get() >= keys);
            long peak = ProcessUsage.procField(node.process().pid(), "status", "VmHWM");
            int delayed = fast.jobs.get() - alone;
            harness.row(kind, keys, rate, fast.jobs.get(), seconds, delayed, peak >> 10);
            if (delayed > 0) {
                throw new IllegalStateException(delayed + " keys waited for the slow worker");
            }
        }

        private void await(String what, Wait.Condition condition) {
            Wait.until(what, () -> failure != null || condition.holds());
            if (failure != null) {
                throw new IllegalStateException(failure);
            }
        }

        private abstract class Client implements Connection.Listener {
            private volatile @Nullable Connection connection;

            final void connect(String id) throws IOException {
                Endpoint endpoint = new Endpoint(node.address(), null, null, null);
                connection = Connection.open(loop, endpoint, this);
                send(Packets.connect(endpoint, id, true, 3_600, WINDOW));
                repeat(Duration.ofSeconds(20), () -> send(MqttMessage.PINGREQ));
            }

            @SuppressWarnings("FutureReturnValueIgnored") // ends with the event loop
            final void repeat(Duration interval, Runnable task) {
                long millis = interval.toMillis();
                loop.scheduleAtFixedRate(task, millis, millis, TimeUnit.MILLISECONDS);
            }

            final void send(MqttMessage packet) {
                Objects.requireNonNull(connection).send(packet);
            }

            @Override
            public final void closed(String cause) {
                failure = "a connection ended: " + cause;
            }
        }

        private final class Publisher extends Client {
            @Override
            public void received(MqttMessage packet) {
                MqttMessageType type = packet.fixedHeader().messageType();
                if (type == MqttMessageType.CONNACK) {
                    for (int id = 1; id <= WINDOW; id++) {
                        publish(id);
                    }
                } else if (type == MqttMessageType.PUBACK) {
                    if (Packets.reasonCode(packet) != 0) {
                        failure = "a publish was refused: " + Packets.describeReason(packet);
                    }
                    accepted.incrementAndGet();
                    publish(Packets.packetId(packet));
                }
            }

            private void publish(int packetId) {
                if (published < keys) {
                    send(
                            Packets.publish(
                                    packetId, "t/" + published++, "x".repeat(64), 1, false, 0));
                }
            }
        }

        private final class Worker extends Client {
            final AtomicInteger jobs = new AtomicInteger();
            volatile long latest = System.nanoTime();
            volatile boolean subscribed;
            private final Queue<Integer> unfinished = new ArrayDeque<>();
            private boolean slow;

            Worker(boolean slow) {
                this.slow = slow;
                repeat(Duration.ofMillis(100), this::finishOne);
            }

            @Override
            public void received(MqttMessage packet) {
                switch (packet.fixedHeader().messageType()) {
                    case CONNACK -> send(Packets.subscribe(1, "$share/bench/t/#", 1, 0));
                    case SUBACK -> subscribed = true;
                    case PUBLISH -> {
                        unfinished.add(Packets.packetId(packet));
                        if (!slow) {
                            finishOne();
                        }
                    }
                    default -> {}
                }
            }

            void catchUp() {
                slow = false;
                while (!unfinished.isEmpty()) {
                    finishOne();
                }
            }

            private void finishOne() {
                Integer packetId = unfinished.poll();
                if (packetId != null) {
                    send(Packets.acknowledgement(MqttMessageType.PUBACK, packetId, 0));
                    latest = System.nanoTime();
                    jobs.incrementAndGet();
                }
            }
        }
    }
}
