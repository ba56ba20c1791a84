package io.rotamq.bench.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.client.BrokerAddress;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Packets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A blocking MQTT 5 client at QoS 1, for timing single operations. One thread uses it at a time.
 */
public final class Probe implements AutoCloseable {
    private static final EventLoopGroup LOOP =
            new MultiThreadIoEventLoopGroup(
                    1, Thread.ofPlatform().daemon().factory(), NioIoHandler.newFactory());
    private static final int CONCURRENCY = 200;

    private final BlockingQueue<MqttMessage> responses = new LinkedBlockingQueue<>();
    private final BlockingQueue<MqttMessage> deliveries = new LinkedBlockingQueue<>();
    private final Connection connection;
    private final Future<?> pings;
    private boolean sessionPresent;

    /** Work for one of many clients. */
    public interface Task {
        void run(int index) throws IOException;
    }

    private Probe(Endpoint endpoint) throws IOException {
        connection = Connection.open(LOOP, endpoint, new Inbound());
        long period = Packets.KEEP_ALIVE_SECONDS / 2;
        pings =
                LOOP.scheduleAtFixedRate(
                        () -> connection.send(MqttMessage.PINGREQ),
                        period,
                        period,
                        TimeUnit.SECONDS);
    }

    /** Connects, resuming the session if it has an expiry; throws IOException if refused. */
    public static Probe connect(BrokerAddress address, String clientId, int sessionExpirySeconds)
            throws IOException {
        return connect(new Endpoint(address, null, null, null), clientId, sessionExpirySeconds);
    }

    private static Probe connect(Endpoint endpoint, String clientId, int sessionExpirySeconds)
            throws IOException {
        Probe probe = new Probe(endpoint);
        try {
            MqttMessage connAck =
                    probe.request(
                            Packets.connect(
                                    endpoint,
                                    clientId,
                                    sessionExpirySeconds == 0,
                                    sessionExpirySeconds,
                                    100));
            probe.sessionPresent =
                    ((MqttConnAckMessage) connAck).variableHeader().isSessionPresent();
            return probe;
        } catch (IOException e) {
            probe.close();
            throw e;
        }
    }

    /** Connects with a clean session that is named as the user is. */
    public static Probe logIn(BrokerAddress address, String user, String password)
            throws IOException {
        return connect(new Endpoint(address, null, user, password.getBytes(UTF_8)), user, 0);
    }

    /** Connects again and again until the broker accepts. */
    public static Probe connectWithRetries(
            BrokerAddress address, String clientId, int sessionExpirySeconds) {
        List<Probe> connected = new ArrayList<>();
        Wait.until(
                "a CONNACK from " + address,
                () -> connected.add(connect(address, clientId, sessionExpirySeconds)));
        return connected.getFirst();
    }

    /** Creates offline persistent sessions with one subscription each. */
    public static void createSessions(
            BrokerAddress address,
            int count,
            IntFunction<String> clientId,
            IntFunction<String> filter) {
        inParallel(
                count,
                i -> {
                    try (Probe probe = connectWithRetries(address, clientId.apply(i), 86_400)) {
                        probe.subscribe(List.of(filter.apply(i)));
                    }
                    if (i % 10_000 == 9_999) {
                        System.err.println("  " + (i + 1) + " of " + count + " sessions");
                    }
                });
    }

    /** Runs the task for each index below the count, 200 at a time, until one fails. */
    public static void inParallel(int count, Task task) {
        AtomicInteger next = new AtomicInteger();
        Runnable worker =
                () -> {
                    try {
                        for (int i = next.getAndIncrement();
                                i < count;
                                i = next.getAndIncrement()) {
                            task.run(i);
                        }
                    } catch (IOException e) {
                        next.set(count);
                        throw new UncheckedIOException(e);
                    }
                };
        CompletableFuture.allOf(
                        Stream.generate(() ->
                                        CompletableFuture.runAsync(
                                                worker, Thread::startVirtualThread))
                                .limit(CONCURRENCY)
                                .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    public boolean sessionPresent() {
        return sessionPresent;
    }

    /** Subscribes with one packet and waits for SUBACK. */
    public void subscribe(List<String> filters) throws IOException {
        MqttMessageBuilders.SubscribeBuilder packet = MqttMessageBuilders.subscribe().messageId(1);
        filters.forEach(filter -> packet.addSubscription(MqttQoS.AT_LEAST_ONCE, filter));
        request(packet.build());
    }

    /** Publishes and waits for a positive PUBACK. */
    public void publish(String topic, String text) throws IOException {
        request(Packets.publish(1, topic, text, 1, false, 0));
    }

    /** Acknowledges the next delivery and returns its payload, or null if none comes in time. */
    public @Nullable String receive(Duration limit) {
        return answer(limit, 0);
    }

    /** The same with a reason code in the PUBACK, which from 0x80 on rejects the delivery. */
    public @Nullable String answer(Duration limit, int reasonCode) {
        if (!(poll(deliveries, limit) instanceof MqttPublishMessage publish)) {
            return null;
        }
        if (Packets.packetId(publish) != 0) {
            connection.send(
                    Packets.acknowledgement(
                            MqttMessageType.PUBACK, Packets.packetId(publish), reasonCode));
        }
        return publish.payload().toString(UTF_8);
    }

    /** Has the publisher send to the topic until this client receives one of those messages. */
    public void awaitRoute(Probe publisher, String topic) {
        Wait.until(
                "a message on " + topic,
                Wait.LIMIT,
                Duration.ZERO,
                () -> {
                    publisher.publish(topic, topic);
                    String payload;
                    do {
                        payload = receive(Duration.ofMillis(1));
                    } while (payload != null && !payload.equals(topic));
                    return payload != null;
                });
    }

    @Override
    public void close() {
        pings.cancel(false);
        connection.send(MqttMessage.DISCONNECT);
        connection.close();
    }

    private MqttMessage request(MqttMessage packet) throws IOException {
        connection.send(packet);
        MqttMessage response = poll(responses, Wait.LIMIT);
        if (response != null && Packets.reasonCode(response) >= Packets.FAILURE) {
            throw new IOException(Packets.describeReason(response));
        }
        if (response == null
                || response.fixedHeader().messageType() == MqttMessageType.DISCONNECT) {
            throw new IOException("no response to " + packet.fixedHeader().messageType());
        }
        return response;
    }

    private static @Nullable MqttMessage poll(BlockingQueue<MqttMessage> queue, Duration limit) {
        try {
            return queue.poll(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private final class Inbound implements Connection.Listener {
        @Override
        public void received(MqttMessage packet) {
            switch (packet.fixedHeader().messageType()) {
                case PUBLISH -> deliveries.add(packet);
                case PINGRESP -> {}
                default -> responses.add(packet);
            }
        }

        @Override
        public void closed(String cause) {
            responses.add(MqttMessage.DISCONNECT);
        }
    }

    /** Resumes a session and receives so many messages. */
    public static void drain(BrokerAddress address, String clientId, int count) throws IOException {
        try (Probe client = connect(address, clientId, 60)) {
            for (int i = 0; i < count; i++) {
                if (client.receive(Wait.LIMIT) == null) {
                    throw new IOException(
                            clientId + " got only " + i + " of " + count + " messages");
                }
            }
        }
    }
}
