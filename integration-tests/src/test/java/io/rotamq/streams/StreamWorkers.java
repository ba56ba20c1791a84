package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The MQTT 5 workers of one subscription, and what they saw. They work only inside {@link #await},
 * on the caller's thread.
 */
final class StreamWorkers implements AutoCloseable {
    final List<Seen> seen = new ArrayList<>();
    final Set<String> acknowledged = new HashSet<>();

    /** The size of {@link #seen}, for other threads. */
    final AtomicInteger received = new AtomicInteger();

    private final List<Worker> workers = new ArrayList<>();
    private final Map<String, Integer> nextOfKey = new HashMap<>();
    private final String group;
    private final String type;

    enum Reaction {
        ACK,
        REJECT,
        HOLD
    }

    /** A delivery whose payload is {@code key:sequence}. */
    record Seen(String worker, Received packet) {
        String key() {
            return packet.text().substring(0, packet.text().indexOf(':'));
        }

        int sequence() {
            return Integer.parseInt(packet.text().substring(key().length() + 1));
        }

        int number(String property) {
            return Integer.parseInt(
                    packet.properties().users().stream()
                            .filter(each -> each.name().equals(property))
                            .findFirst()
                            .orElseThrow()
                            .value());
        }
    }

    final class Worker {
        final List<Seen> got = new ArrayList<>();
        final List<Seen> held = new ArrayList<>();
        final int granted;
        Function<Seen, Reaction> reaction = _ -> Reaction.ACK;
        private final String id;
        private final RawClient client;

        private Worker(String id, int port, int window, String... keyFilters) {
            this.id = id;
            client = RawClient.connect(port);
            client.connect(ConnectPacket.v5(id).with(Property.RECEIVE_MAXIMUM, window));
            SubscribePacket subscribe = SubscribePacket.id(1).filter(group, 1);
            for (String glob : keyFilters) {
                subscribe = subscribe.user("key-filter", glob);
            }
            granted = client.trySubscribe(subscribe).code();
        }

        Worker holding(Predicate<Seen> which) {
            reaction = each -> which.test(each) ? Reaction.HOLD : Reaction.ACK;
            return this;
        }

        void kill() {
            workers.remove(this);
            client.reset();
        }

        private void work() {
            Duration brief = Duration.ofMillis(2);
            for (Received packet = client.poll(brief);
                    packet != null;
                    packet = client.poll(brief)) {
                assertThat(packet.type()).isEqualTo(Type.PUBLISH);
                Seen next = new Seen(id, packet);
                check(next);
                seen.add(next);
                received.incrementAndGet();
                got.add(next);
                held.add(next);
            }
            held.removeIf(this::answer);
        }

        private boolean answer(Seen delivery) {
            Reaction chosen = reaction.apply(delivery);
            if (chosen == Reaction.HOLD) {
                return false;
            }
            if (chosen == Reaction.ACK) {
                acknowledged.add(delivery.packet().text());
            }
            client.send(
                    AckPacket.puback(delivery.packet().packetId())
                            .code(chosen == Reaction.ACK ? 0 : 0x80));
            return true;
        }
    }

    StreamWorkers(String group, String type) {
        this.group = group;
        this.type = type;
    }

    Worker join(String id, int port, int window, String... keyFilters) {
        workers.add(new Worker(id, port, window, keyFilters));
        return workers.getLast();
    }

    void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + Duration.ofSeconds(90).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline)
                    .as("timed out with %d seen, %d acknowledged", seen.size(), acknowledged.size())
                    .isNegative();
            workers.forEach(Worker::work);
        }
    }

    void awaitAcknowledged(int count) {
        await(() -> acknowledged.size() >= count);
        assertThat(acknowledged).hasSize(count);
    }

    /** No sequence of a key is skipped, and no key or partition is worked on twice at once. */
    private void check(Seen next) {
        if (type.equals("shared")) {
            return;
        }
        assertThat(next.sequence())
                .as(next.key())
                .isLessThanOrEqualTo(nextOfKey.getOrDefault(next.key(), 0));
        nextOfKey.merge(next.key(), next.sequence() + 1, Math::max);
        Predicate<Seen> conflict =
                type.equals("key_shared")
                        ? other -> other.key().equals(next.key())
                        : other ->
                                !other.worker().equals(next.worker())
                                        && other.number("partition") == next.number("partition");
        assertThat(workers.stream().flatMap(each -> each.held.stream()).filter(conflict).findAny())
                .isEmpty();
    }

    @Override
    public void close() {
        List.copyOf(workers).forEach(Worker::kill);
    }
}
