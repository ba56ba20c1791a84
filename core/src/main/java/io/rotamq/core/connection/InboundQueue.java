package io.rotamq.core.connection;

import static java.util.Objects.requireNonNull;

import io.rotamq.core.connection.HeldPackets.Stage;
import io.rotamq.core.connection.access.AccessRequest;
import io.rotamq.core.connection.client.Traffic;
import io.rotamq.core.connection.ratelimit.RateLimit;
import io.rotamq.core.connection.ratelimit.RateStatus;
import io.rotamq.core.connection.ratelimit.SpentRates;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Pingresp;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.Unsubscribe;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each packet of a connection is handled: at once, or in order after the CONNACK, an
 * authorization or the rate limit. A client that is over its rate is read on, within a bound of
 * memory, so that its pings and acknowledgements overtake its publishes. Owned by the connection's
 * shard.
 */
final class InboundQueue {
    /** What is still handled of the packets that wait when a connection ends. */
    enum Finish {
        NOTHING,
        /** A publish has been left unacknowledged, and those behind it must not overtake it. */
        QOS_0,
        EVERYTHING
    }

    private final ClientConnection client;
    private final EventLoop loop;
    private final ReadControl reads;
    private final HeldPackets.Budget budget;
    private final SpentRates spentRates;
    private @Nullable PacketHandler handler;
    private @Nullable ConnectionState peer;

    /** Null while packets are handled at once. */
    private @Nullable HeldPackets held;

    /** Null unless the client has a rate limit. */
    private @Nullable PublishRateLimiter limiter;

    /** For the CONNACK or an authorization. */
    private boolean waiting;

    private boolean overRate;

    /** From the first publish over the rate until nothing is held any more. */
    private boolean slowed;

    private boolean inputEnded;
    private @Nullable Finish finishing;
    private int keepAliveSeconds;
    private @Nullable Timer pingTimer;

    InboundQueue(
            ClientConnection client,
            EventLoop loop,
            ReadControl reads,
            HeldPackets.Budget budget,
            SpentRates spentRates) {
        this.spentRates = spentRates;
        this.client = client;
        this.loop = loop;
        this.reads = reads;
        this.budget = budget;
    }

    void attach(PacketHandler packets, ConnectionState state) {
        handler = packets;
        peer = state;
        updateLimit();
    }

    /** Holds back further packets until {@link #accepted}. */
    void awaitConnack() {
        hold();
        waiting = true;
        updateReading();
    }

    void accepted(int keepAlive) {
        keepAliveSeconds = keepAlive;
        waiting = false;
        release(false);
    }

    boolean isHolding() {
        return held != null;
    }

    boolean isSlowed() {
        return slowed;
    }

    void receive(Packet packet) {
        if (held == null) {
            authorize(packet);
        } else if (finishing != null) {
            finish(packet, Stage.RECEIVED);
        } else if (!slowed) {
            held.addLast(packet, Stage.RECEIVED);
        } else if (requireNonNull(handler).overtakes(packet)) {
            handler.receive(packet);
        } else {
            readAhead(packet, held);
        }
    }

    private HeldPackets hold() {
        if (held == null) {
            held = new HeldPackets(budget);
        }
        return held;
    }

    private void readAhead(Packet packet, HeldPackets queue) {
        boolean settled =
                packet instanceof Publish publish && requireNonNull(handler).settleEarly(publish);
        queue.addLast(packet, settled ? Stage.SETTLED : Stage.RECEIVED);
        // What does not fit is handled early; reading then waits until the rate has caught up.
        while (budget.isExceeded() && !waiting && !queue.isEmpty()) {
            next(queue);
        }
        if (packet instanceof Disconnect) {
            inputEnded();
        }
        updateReading();
    }

    private void authorize(Packet packet) {
        Deque<AccessRequest> unanswered = requireNonNull(peer).access.unanswered(packet);
        if (unanswered == null) {
            handle(packet);
            return;
        }
        if (!budget.hasRoomToAuthorize(packet)) {
            if (packet instanceof Publish publish) {
                drop(DropReason.AUTHORIZATION_UNAVAILABLE, publish);
            }
            client.disconnectUnanswered(
                    ReasonCode.QUOTA_EXCEEDED, "too many large packets await their authorization");
            return;
        }
        hold().addFirst(packet, Stage.AUTHORIZED);
        waiting = true;
        updateReading();
        peer.access.ask(
                unanswered,
                () -> !client.isClosed(),
                () -> {
                    waiting = false;
                    release(true);
                });
    }

    private void handle(Packet packet) {
        if (requireNonNull(handler).receive(packet)
                && limiter != null
                && !client.isClosed()
                && limiter.exceeds((Publish) packet)) {
            hold();
            overRate = true;
            slowed = true;
            updateReading();
        }
    }

    /** Handles the packets that were held back, until one of them has to wait. */
    private void release(boolean inMailbox) {
        while (held != null && !waiting && finishing == null && !client.isClosed()) {
            if (held.isEmpty() && (!overRate || inputEnded)) {
                held = null;
                slowed = false;
            } else if (overRate || (slowed && reads.isPaused(ReadControl.BACKPRESSURE))) {
                break;
            } else if (inMailbox && held.startsWithSubscribe()) {
                releaseSoon(); // a SUBSCRIBE drains the mailbox, so it must not run inside it
                break;
            } else {
                next(held);
            }
        }
        updateReading();
    }

    private void releaseSoon() {
        loop.schedule(loop.now(), () -> release(false));
    }

    private void next(HeldPackets queue) {
        HeldPackets.Entry entry = requireNonNull(queue.poll());
        switch (entry.stage()) {
            case RECEIVED -> authorize(entry.packet());
            case AUTHORIZED -> handle(entry.packet());
            case SETTLED -> requireNonNull(handler).confirmSettlement((Publish) entry.packet());
        }
    }

    private void updateReading() {
        if (held == null || (slowed && !waiting && !inputEnded && !held.isFull())) {
            reads.resume(ReadControl.QUEUED);
        } else if (!reads.isPaused(ReadControl.QUEUED)) {
            reads.pause(ReadControl.QUEUED);
        }
        if (pingTimer == null && keepAliveSeconds > 0 && hidesPings()) {
            pingTimer = loop.schedule(loop.now() + keepAliveSeconds * 500L, this::answerHiddenPing);
        }
    }

    private boolean hidesPings() {
        return slowed && !inputEnded && held != null && held.isFull();
    }

    /**
     * A PINGREQ may lie in the socket behind more publishes than can be held. The client would give
     * up on it and lose them, so it is answered unseen.
     */
    private void answerHiddenPing() {
        pingTimer = null;
        if (slowed && !inputEnded) {
            client.send(Pingresp.INSTANCE);
            updateReading();
        }
    }

    /** A publisher goes on at its rate; a subscriber must not keep its deliveries for that long. */
    void inputEnded() {
        if (slowed) {
            inputEnded = true;
            if (!requireNonNull(peer).onlyPublishes()) {
                liftLimit();
            }
            releaseSoon();
            updateReading();
        }
    }

    /** The connection ends: what waits for the rate, here and in the transport, is handled now. */
    void finish(Finish extent) {
        if (!slowed || held == null || client.isClosed()) {
            return;
        }
        finishing = finishing == null || extent.compareTo(finishing) < 0 ? extent : finishing;
        liftLimit();
        HeldPackets queue = held;
        for (HeldPackets.Entry entry = queue.poll(); entry != null; entry = queue.poll()) {
            finish(entry.packet(), entry.stage());
        }
        if (!client.isClosed()) {
            client.transport().drainInput();
        }
    }

    /** Leaves subscriptions as they are: the client never learns of a change. */
    private void finish(Packet packet, Stage stage) {
        PacketHandler packets = requireNonNull(handler);
        if (!(packet instanceof Publish publish)) {
            boolean subscribes = packet instanceof Subscribe || packet instanceof Unsubscribe;
            if (finishing != Finish.NOTHING && !subscribes) {
                packets.receive(packet);
            }
        } else if (stage == Stage.SETTLED) {
            packets.confirmSettlement(publish);
        } else if (finishing == Finish.NOTHING
                || (finishing == Finish.QOS_0 && publish.qos() > 0)) {
            drop(DropReason.CONNECTION_CLOSED, publish);
        } else if (!requireNonNull(peer).access.canDecide(publish)) {
            drop(DropReason.AUTHORIZATION_UNAVAILABLE, publish);
        } else if (packets.receive(publish) && limiter != null) {
            limiter.exceeds(publish); // counts against the client's next connection
        }
    }

    private void drop(DropReason reason, Publish publish) {
        loop.meter().drop(reason, 1, requireNonNull(peer).identity, publish.topic());
    }

    boolean isFinishing() {
        return finishing != null;
    }

    void applyBackpressure() {
        reads.pause(ReadControl.BACKPRESSURE);
    }

    void releaseBackpressure() {
        if (slowed && reads.isPaused(ReadControl.BACKPRESSURE)) {
            releaseSoon();
        }
        reads.resume(ReadControl.BACKPRESSURE);
    }

    /** A limit that is already in force keeps its state. */
    void updateLimit() {
        RateLimit limit = requireNonNull(peer).access.rateLimit();
        if (limit.equals(limiter == null ? RateLimit.NONE : limiter.limit())) {
            return;
        }
        removeLimit();
        if (!limit.equals(RateLimit.NONE)) {
            limiter =
                    new PublishRateLimiter(
                            loop, peer.identity, limit, spentRates, this::withinRate);
        }
        if (slowed) {
            releaseSoon();
        }
    }

    private void withinRate() {
        overRate = false;
        release(false);
    }

    private void liftLimit() {
        if (limiter != null) {
            limiter.lift();
        }
        overRate = false;
    }

    /**
     * How long a client that went over its rate before it reconnected must wait for its CONNACK.
     */
    long rateDebtMillis() {
        return limiter == null ? 0 : limiter.debtMillis();
    }

    private void removeLimit() {
        if (limiter != null) {
            limiter.cancel();
            limiter = null;
        }
        overRate = false;
    }

    @Nullable RateStatus rateStatus() {
        return limiter == null ? null : limiter.status();
    }

    /** The messages that have been handled. */
    Traffic handled(Traffic read) {
        return held == null ? read : held.subtractFrom(read);
    }

    void close() {
        reads.close();
        if (limiter != null) {
            limiter.close();
        }
        removeLimit();
        if (pingTimer != null) {
            pingTimer.cancel();
        }
        while (held != null && !held.isEmpty()) {
            HeldPackets.Entry entry = requireNonNull(held.poll());
            if (slowed
                    && entry.stage() != Stage.SETTLED
                    && entry.packet() instanceof Publish left) {
                drop(DropReason.CONNECTION_CLOSED, left);
            }
        }
        slowed = false;
    }
}
