package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Type;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Makes a plain {@code key_shared} group durable while publishers send and workers work, and checks
 * that every message arrives once, in the order of its key, on the same connections.
 */
final class ConversionUnderTraffic {
    private static final int CLIENTS = 3;
    private static final int KEYS = 8;
    private static final Executor THREADS = Thread::startVirtualThread;

    private final StreamOperator operator;
    private final IntUnaryOperator ports;
    private final String name;
    private final AtomicInteger published = new AtomicInteger();
    private final AtomicBoolean stop = new AtomicBoolean();

    /** Workers and publishers number their nodes from 0. */
    ConversionUnderTraffic(StreamOperator operator, IntUnaryOperator ports, String name) {
        this.operator = operator;
        this.ports = ports;
        this.name = name;
    }

    void run(boolean streamExists) {
        groups("set --share %s --strategy key_shared --key topic-level:2".formatted(name));
        if (streamExists) {
            operator.streams(
                    "create %s --topic %<s/# --key topic-level:2 --partitions 3".formatted(name));
        }
        try (StreamWorkers workers =
                new StreamWorkers("$share/%s/%<s/#".formatted(name), "key_shared")) {
            IntStream.range(0, CLIENTS)
                    .forEach(i -> workers.join(name + "-w" + i, ports.applyAsInt(i), 4));
            List<CompletableFuture<Void>> publishers =
                    IntStream.range(0, CLIENTS)
                            .mapToObj(i ->
                                    CompletableFuture.runAsync(() -> publish(i, workers), THREADS))
                            .toList();
            workers.await(() -> workers.seen.size() > 50);

            CompletableFuture<String> conversion =
                    CompletableFuture.supplyAsync(() -> groups("make-durable " + name), THREADS);
            workers.await(conversion::isDone);
            conversion.join();
            int before = published.get();
            workers.await(() -> workers.acknowledged.size() > before + 100);
            stop.set(true);
            workers.await(() -> publishers.stream().allMatch(CompletableFuture::isDone));
            publishers.forEach(CompletableFuture::join);

            workers.awaitAcknowledged(published.get());
            workers.await(() -> operator.streams("show " + name).contains("backlog 0,"));
            assertThat(workers.seen).hasSize(published.get());
            assertThat(workers.seen.getFirst().packet().properties().users()).isEmpty();
            assertThat(workers.seen.getLast().number("attempt")).isOne();
        } finally {
            stop.set(true);
        }
    }

    private String groups(String arguments) {
        StreamOperator.Answer answer =
                StreamOperator.rotamq(
                        ("groups " + arguments + " --admin " + operator.url()).split(" "));
        assertThat(answer.status()).as(answer.text()).isZero();
        return answer.text();
    }

    /** Keeps several publishes in flight, and a bounded backlog. */
    private void publish(int index, StreamWorkers workers) {
        try (RawClient client = RawClient.connect(ports.applyAsInt(index))) {
            client.connect(ConnectPacket.v5(name + "-p" + index));
            for (int round = 0; !stop.get(); round++) {
                for (int i = 1; i <= KEYS; i++) {
                    String key = "p" + index + "k" + i;
                    client.send(PublishPacket.of(name + "/" + key, key + ":" + round).qos(1, i));
                }
                for (int i = 1; i <= KEYS; i++) {
                    assertThat(client.expect(Type.PUBACK, i).code()).isZero();
                }
                published.addAndGet(KEYS);
                await().pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(2))
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> stop.get() || published.get() - workers.received.get() < 600);
            }
        }
    }
}
