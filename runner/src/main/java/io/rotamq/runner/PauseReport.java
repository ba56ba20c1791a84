package io.rotamq.runner;

import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Packets;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells the broker why the runner is paused, for its status and dashboard. A paused runner has left
 * its group, so this takes a connection of its own, whose other client identifier leaves the
 * runner's session alone. Used by the thread that connects.
 */
final class PauseReport implements AutoCloseable {
    private static final String PROPERTY = "rotamq-paused";
    private static final int KEEP_ALIVE_SECONDS = 30;
    private static final int MAX_CAUSE_BYTES = 512;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final EventLoopGroup loops;
    private final WorkSettings settings;
    private @Nullable Link link;
    private long nextTry = System.nanoTime();
    private int nextBroker;

    private static final class Link implements Connection.Listener {
        @Nullable Connection connection;
        String reported = "";
        volatile boolean understood;
        volatile boolean ended;

        @Override
        public void received(MqttMessage packet) {
            if (packet.fixedHeader().messageType() == MqttMessageType.CONNACK) {
                // Any other broker would take the report for a subscription.
                understood =
                        Packets.userProperties(packet).containsKey(ReceivedJob.SETTLE_PROPERTY);
            }
        }

        @Override
        public void closed(String cause) {
            ended = true;
        }
    }

    PauseReport(EventLoopGroup loops, WorkSettings settings) {
        this.loops = loops;
        this.settings = settings;
    }

    /** To be called a few times a second, which also keeps the connection alive. */
    void update(@Nullable String cause) {
        if (link != null && link.ended) {
            close();
        }
        if (link == null && cause != null && System.nanoTime() - nextTry >= 0) {
            connect();
        }
        if (link == null || link.connection == null) {
            return;
        }
        if (cause == null || !link.understood || cause.equals(link.reported)) {
            link.connection.send(MqttMessage.PINGREQ);
            return;
        }
        link.reported = cause;
        MqttMessage report = GroupLookup.request(settings.source().text());
        Packets.properties(report)
                .add(new UserProperty(PROPERTY, ErrorText.of(cause, "", MAX_CAUSE_BYTES)));
        link.connection.send(report);
    }

    private void connect() {
        nextTry = System.nanoTime() + RETRY_NANOS;
        var brokers = settings.client().brokers();
        Link next = new Link();
        try {
            Endpoint endpoint = brokers.get(nextBroker++ % brokers.size()).get();
            next.connection = Connection.open(loops, endpoint, next);
            String id = settings.client().id() + "-paused";
            next.connection.send(Packets.connect(endpoint, id, true, 0, 1, KEEP_ALIVE_SECONDS));
            link = next;
        } catch (IOException | IllegalArgumentException e) {
            link = null; // the runner reports a broker that it cannot reach once it needs one
        }
    }

    @Override
    public void close() {
        if (link != null && link.connection != null) {
            link.connection.send(MqttMessage.DISCONNECT);
            link.connection.close();
        }
        link = null;
    }
}
