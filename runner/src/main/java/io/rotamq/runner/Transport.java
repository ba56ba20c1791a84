package io.rotamq.runner;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.rotamq.runner.lease.Lease;
import io.rotamq.runner.lease.Result;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Packets;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes one connection's packets, and notices a silent broker. Used on the event loop only. */
final class Transport implements Lease.Link {
    final KeepAlive keepAlive = new KeepAlive();

    private final EventLoop loop;
    private final Connection connection;
    private final Consumer<String> onSilence;
    private @Nullable Future<?> pings;
    private Runnable onInterval = () -> {};
    private int maxPacketBytes = Integer.MAX_VALUE;
    private boolean flushScheduled;
    private boolean reading = true;
    private boolean disconnected;

    Transport(EventLoop loop, Connection connection, Consumer<String> onSilence) {
        this.loop = loop;
        this.connection = connection;
        this.onSilence = onSilence;
    }

    /**
     * @param onInterval called at each PINGREQ and heartbeat
     */
    void accepted(MqttMessage connAck, int keepAliveSeconds, Runnable onInterval) {
        this.onInterval = onInterval;
        int limit = Packets.property(connAck, MqttProperties.MAXIMUM_PACKET_SIZE, 0);
        maxPacketBytes = limit > 0 ? limit : Integer.MAX_VALUE;
        int granted = Packets.property(connAck, MqttProperties.SERVER_KEEP_ALIVE, 0);
        long period = 500L * (granted > 0 ? granted : keepAliveSeconds);
        pings = loop.scheduleWithFixedDelay(() -> ping(period), period, period, MILLISECONDS);
    }

    private void ping(long periodMillis) {
        if (reading && keepAlive.isOverdue(periodMillis)) {
            onSilence.accept("no answer to PINGREQ");
        } else {
            send(MqttMessage.PINGREQ);
            onInterval.run();
        }
    }

    @Override
    public void checkSilence(long intervalMillis, long limitMillis) {
        if (reading && keepAlive.missesAnswers(intervalMillis, limitMillis)) {
            onSilence.accept("no answer to heartbeats");
        } else {
            onInterval.run();
        }
    }

    @Override
    public int maxPacketBytes() {
        return maxPacketBytes;
    }

    /** The packets of one turn of the event loop share a system call. */
    @Override
    public void send(MqttMessage packet) {
        if (disconnected) {
            return;
        }
        keepAlive.sent(packet);
        connection.write(packet);
        if (!flushScheduled) {
            flushScheduled = true;
            loop.execute(() -> {
                flushScheduled = false;
                connection.flush();
            });
        }
    }

    /**
     * Sends a normal DISCONNECT, and nothing after it.
     *
     * @param returnsJobs whether it says that the unfinished jobs are not at fault
     */
    void disconnect(boolean returnsJobs) {
        send(
                MqttMessageBuilders.disconnect()
                        .reasonCode((byte) 0)
                        .properties(returnsJobs ? Settlements.properties(Result.RETURN) : null)
                        .build());
        disconnected = true;
    }

    boolean isDisconnected() {
        return disconnected;
    }

    void setReading(boolean now) {
        if (now != reading) {
            reading = now;
            connection.setReading(now);
        }
    }

    void close() {
        if (pings != null) {
            pings.cancel(false);
        }
        connection.flush();
        connection.close();
    }
}
