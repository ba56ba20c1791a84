package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A publisher that numbers its messages, {@code name:0} and so on, has some of them unacknowledged
 * at once, and demands success for each. Used by one thread at a time.
 */
final class Feed {
    /** Unacknowledged at once. */
    private static final int WINDOW = 50;

    private static final int LAST_ID = 50_000;

    private final RawClient client;
    private final String name;
    private final String topic;
    private final int qos;
    private final Map<Integer, Long> pending = new HashMap<>();
    private final List<Long> latencies = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger sent = new AtomicInteger();

    Feed(RawClient client, String name, String topic, int qos) {
        this.client = client;
        this.name = name;
        this.topic = topic;
        this.qos = qos;
    }

    /** Publishes so many more, as fast as it goes; returns when all are acknowledged. */
    void publish(int count) {
        for (int i = 0; i < count; i++) {
            send();
        }
        drain();
    }

    /** Publishes at this rate while it holds; returns when all are acknowledged. */
    void publish(int perSecond, BooleanSupplier going) {
        long start = System.nanoTime();
        int before = sent.get();
        while (going.getAsBoolean()) {
            long due = before + (System.nanoTime() - start) * perSecond / 1_000_000_000L;
            while (sent.get() < due) {
                send();
            }
            acknowledged(client.poll(Duration.ofMillis(2)));
        }
        drain();
    }

    private void send() {
        int number = sent.get();
        int id = 1 + number % LAST_ID;
        if (qos > 0) {
            while (pending.size() >= WINDOW) {
                acknowledged(client.read(Duration.ofSeconds(30)));
            }
            pending.put(id, System.nanoTime());
        }
        client.send(PublishPacket.of(topic, name + ":" + number).qos(qos, id));
        sent.incrementAndGet();
    }

    private void drain() {
        while (!pending.isEmpty()) {
            acknowledged(client.read(Duration.ofSeconds(30)));
        }
    }

    private void acknowledged(@Nullable Received packet) {
        if (packet == null) {
            return;
        }
        int id = packet.packetId();
        assertThat(packet.codes()).as("codes of %s", packet).allMatch(code -> code < 0x80);
        if (packet.type() == Type.PUBREC) {
            client.send(AckPacket.pubrel(id));
            return;
        }
        assertThat(packet.type()).isEqualTo(qos == 2 ? Type.PUBCOMP : Type.PUBACK);
        Long since = pending.remove(id);
        assertThat(since).as("acknowledged: %s", packet).isNotNull();
        latencies.add(System.nanoTime() - since);
    }

    /** What it sent so far. */
    List<String> sent() {
        return IntStream.range(0, sent.get()).mapToObj(i -> name + ":" + i).toList();
    }

    int count() {
        return sent.get();
    }

    /** How long acknowledgements took that came from this one on: 0.99 of them were as quick. */
    Duration p99(int from) {
        List<Long> sorted =
                latencies.subList(Math.min(from, latencies.size()), latencies.size()).stream()
                        .sorted()
                        .toList();
        return sorted.isEmpty()
                ? Duration.ZERO
                : Duration.ofNanos(sorted.get((int) ((sorted.size() - 1) * 0.99)));
    }
}
