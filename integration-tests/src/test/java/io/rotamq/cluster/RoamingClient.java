package io.rotamq.cluster;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A client with a session that goes from node to node as they end; it takes what comes and
 * acknowledges it, on a thread of its own.
 */
final class RoamingClient implements AutoCloseable {
    private static final Duration LOOK = Duration.ofMillis(20);

    private final List<BrokerNode> nodes;
    private final ConnectPacket connect;
    private final String filter;
    private final Queue<String> texts = new ConcurrentLinkedQueue<>();
    private final Queue<Integer> farewells = new ConcurrentLinkedQueue<>();
    private final AtomicInteger sessionsLost = new AtomicInteger();
    private volatile boolean going = true;
    private volatile int place;

    private RoamingClient(List<BrokerNode> nodes, int place, ConnectPacket connect, String filter) {
        this.nodes = nodes;
        this.place = place;
        this.connect = connect;
        this.filter = filter;
    }

    /** Returns when it is subscribed, QoS 1, at the first of these nodes. */
    static RoamingClient start(
            List<BrokerNode> nodes, int place, ConnectPacket connect, String filter) {
        RoamingClient roaming = new RoamingClient(nodes, place, connect, filter);
        RawClient first = nodes.get(place).client(connect);
        first.subscribe(filter, 1);
        Thread.ofPlatform().daemon().name("roaming").start(() -> roaming.run(first));
        return roaming;
    }

    private void run(RawClient first) {
        RawClient client = first;
        while (client != null) {
            try (RawClient current = client) {
                while (going) {
                    take(current);
                }
                client = null;
            } catch (AssertionError | UncheckedIOException e) {
                client = reconnect();
            }
        }
    }

    private void take(RawClient client) {
        Received packet = client.poll(LOOK);
        if (packet != null && packet.type() == Type.DISCONNECT) {
            farewells.add(packet.code());
        } else if (packet != null) {
            texts.add(packet.text());
            client.acknowledge(packet);
        }
    }

    /** At the next node that takes it; one that is away refuses, or is not there. */
    private @Nullable RawClient reconnect() {
        while (going) {
            place = (place + 1) % nodes.size();
            try {
                RawClient client = nodes.get(place).open();
                if (!client.connect(connect).sessionPresent()) {
                    sessionsLost.incrementAndGet();
                    client.subscribe(filter, 1);
                }
                return client;
            } catch (AssertionError | UncheckedIOException e) {
                Await.elapsed(LOOK);
            }
        }
        return null;
    }

    List<String> texts() {
        return List.copyOf(texts);
    }

    /** The codes with which nodes sent it away. */
    List<Integer> farewells() {
        return List.copyOf(farewells);
    }

    /** How often it found no session. */
    int sessionsLost() {
        return sessionsLost.get();
    }

    @Override
    public void close() {
        going = false;
    }
}
