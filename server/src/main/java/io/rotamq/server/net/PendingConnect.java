package io.rotamq.server.net;

import io.netty.channel.Channel;
import io.rotamq.core.port.Authenticator;
import io.rotamq.mqtt.Connect;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds a CONNECT back while its {@link ConnectPrecheck} runs, and while the connection moves to
 * the loop that owns its session. Meanwhile the CONNECT and the bytes after it stay buffered in the
 * {@link PacketReader}. Owned by the connection's loop.
 */
final class PendingConnect {
    /** How long a peer that half-closed after its CONNECT may wait for the password check. */
    private static final long HALF_CLOSED_GRACE_MILLIS = 1_000;

    private final ConnectionHandler handler;
    private final Channel channel;
    private final MqttConnection connection;
    private final PacketReader reader;
    private boolean precheckStarted;

    /** Volatile, because a timer of the first loop reads it after the connection has moved. */
    private volatile boolean prechecking;

    PendingConnect(
            ConnectionHandler handler,
            Channel channel,
            MqttConnection connection,
            PacketReader reader) {
        this.handler = handler;
        this.channel = channel;
        this.connection = connection;
        this.reader = reader;
    }

    /** Starts the precheck of the first CONNECT; false if the core may have the packet now. */
    boolean holds(Connect connect) {
        if (precheckStarted) {
            return false;
        }
        precheckStarted = true;
        ShardLoop loop = handler.loop();
        boolean begun =
                loop.precheck()
                        .begin(
                                connect,
                                connection::info,
                                channel::isActive,
                                login -> loop.executor().execute(() -> endPrecheck(login)));
        if (begun) {
            prechecking = true;
            handler.pause(ConnectionHandler.CONNECT_PENDING);
        }
        return begun;
    }

    private void endPrecheck(Authenticator.@Nullable Result login) {
        connection.loggedIn(login);
        prechecking = false;
        handler.prechecked();
    }

    /** A client that gave up looks half-closed; closing it spares the queued password hash. */
    void inputEnded() {
        if (prechecking && !reader.hasBytesAfterConnect()) {
            var _ =
                    handler.loop()
                            .executor()
                            .schedule(
                                    this::abandonPrecheck,
                                    HALF_CLOSED_GRACE_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
    }

    private void abandonPrecheck() {
        if (prechecking) {
            handler.closeBroken();
        }
    }

    void move(ShardLoop target, Connect connect) {
        ShardLoop source = handler.loop();
        source.counters().moves.increment();
        channel.config().setAutoRead(false);
        channel.deregister().addListener(deregistered -> register(source, target, connect));
    }

    private void register(ShardLoop source, ShardLoop target, Connect connect) {
        target.executor()
                .register(channel)
                .addListener(
                        registered -> {
                            if (registered.isSuccess()) {
                                handler.moved(target, connect);
                            } else {
                                source.executor().execute(reader::release);
                            }
                        });
    }
}
