package io.rotamq.core.connection;

import io.rotamq.core.client.AccessRequest;
import io.rotamq.core.client.RateStatus;
import io.rotamq.core.loop.EventLoop;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Subscribe;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each packet of a connection is handled: at once, or in order after the CONNACK or an
 * authorization. Owned by the connection's shard.
 */
final class InboundQueue {
    private final ClientConnection client;
    private final EventLoop loop;
    private final ReadControl reads;
    private @Nullable PacketHandler handler;
    private @Nullable ClientAccess access;

    /** Null while packets are handled at once. */
    private @Nullable Deque<Packet> held;

    private boolean waiting;

    InboundQueue(ClientConnection client, EventLoop loop, ReadControl reads) {
        this.client = client;
        this.loop = loop;
        this.reads = reads;
    }

    void attach(PacketHandler packets, ConnectionState peer) {
        handler = packets;
        access = peer.access;
        updateLimit(peer);
    }

    boolean isHolding() {
        return held != null;
    }

    void receive(Packet packet) {
        if (held == null) {
            authorize(packet);
        } else {
            held.add(packet);
        }
    }

    private void authorize(Packet packet) {
        Deque<AccessRequest> unanswered = Objects.requireNonNull(access).unanswered(packet);
        if (unanswered == null) {
            handle(packet);
        } else {
            ask(packet, unanswered);
        }
    }

    /** Holds the packet, and those behind it, until the authorization service has answered. */
    private void ask(Packet packet, Deque<AccessRequest> requests) {
        Runnable proceed =
                () -> {
                    if (!client.isClosed()) {
                        stopWaiting();
                        handle(packet);
                        release();
                    }
                };
        hold();
        // A SUBSCRIBE drains the mailbox, so it must not run inside it.
        Objects.requireNonNull(access)
                .ask(
                        requests,
                        () -> !client.isClosed(),
                        packet instanceof Subscribe
                                ? () -> loop.schedule(loop.now(), proceed)
                                : proceed);
    }

    private void handle(Packet packet) {
        if (Objects.requireNonNull(handler).receive(packet) && !client.isClosed()) {
            reads.count((Publish) packet);
        }
    }

    /** Holds back further packets until {@link #stopWaiting} and {@link #release}. */
    void hold() {
        held = held == null ? new ArrayDeque<>() : held;
        if (!waiting) {
            waiting = true;
            reads.pause(ReadControl.BUFFERING);
        }
    }

    void stopWaiting() {
        waiting = false;
        reads.resume(ReadControl.BUFFERING);
    }

    /** Handles the packets that were held back, until one of them has to wait. */
    void release() {
        while (held != null && !waiting && !client.isClosed()) {
            Packet next = held.poll();
            if (next == null) {
                held = null;
            } else {
                authorize(next);
            }
        }
    }

    void applyBackpressure() {
        reads.pause(ReadControl.BACKPRESSURE);
    }

    void releaseBackpressure() {
        reads.resume(ReadControl.BACKPRESSURE);
    }

    void updateLimit(ConnectionState peer) {
        reads.limit(loop, peer.identity, peer.access.rateLimit());
    }

    @Nullable RateStatus rateStatus() {
        return reads.rateStatus();
    }

    void close() {
        reads.close();
    }
}
