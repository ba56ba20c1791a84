package io.rotamq.cluster;

import dev.failsafe.CircuitBreaker;
import io.netty.channel.EventLoop;
import io.rotamq.cluster.PeerStatus.Breaker;
import io.rotamq.cluster.wire.Hello;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.Link.Sent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link to one process of another node: the outgoing stream, the incoming stream, and
 * reconnection with back-off and a circuit breaker. All of it, including the listener's callbacks,
 * runs on one thread, which is the same for every process of that node. Any thread may call {@link
 * #send} and {@link #status}.
 */
final class PeerConnection {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);

    /** Prevents overflow; the maximum delay is reached earlier. */
    private static final int MAXIMUM_DOUBLINGS = 16;

    /** Congestion is logged again only after it has been absent for this long. */
    private static final long CONGESTION_EPISODE_MILLIS = 60_000;

    final PeerCounters counters = new PeerCounters();
    private final String node;
    private final long incarnation;
    private final String address;
    private final LinkSettings settings;
    private final LinkTransport transport;
    private final Link.Listener listener;
    private final EventLoop loop;
    private final Hello hello;
    private final CircuitBreaker<Object> breaker;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    /** The outgoing stream, once its handshake is complete. */
    private volatile @Nullable OutgoingStream open;

    /** The outgoing stream, including during its handshake. */
    private @Nullable OutgoingStream outgoing;

    private volatile @Nullable IncomingStream incoming;

    /** The latest incoming stream, even if it has ended. */
    private volatile @Nullable IncomingStream latest;

    private volatile @Nullable String lastFailure;

    /** In {@link System#nanoTime}; 0 if the link was never congested. */
    private volatile long congestedAt;

    private int failuresInARow;
    private boolean finishing;
    private boolean closed;

    /**
     * @param hello this node's handshake for the peer
     */
    PeerConnection(
            Hello hello,
            String address,
            LinkSettings settings,
            LinkTransport transport,
            Link.Listener listener) {
        this.node = hello.to();
        this.incarnation = hello.toIncarnation();
        this.address = address;
        this.hello = hello;
        this.settings = settings;
        this.transport = transport;
        this.listener = listener;
        this.loop = transport.loop(node);
        LinkTiming timing = settings.timing();
        this.breaker =
                CircuitBreaker.builder()
                        .withFailureThreshold(
                                timing.breakerFailures(), 2 * timing.breakerFailures())
                        .withDelay(timing.breakerDelay())
                        .withSuccessThreshold(1)
                        .build();
    }

    String node() {
        return node;
    }

    boolean is(long incarnation, String address) {
        return isProcess(incarnation) && this.address.equals(address);
    }

    boolean isProcess(long incarnation) {
        return this.incarnation == incarnation;
    }

    Sent send(Frame frame) {
        OutgoingStream stream = open;
        return stream == null ? Sent.DOWN : stream.send(frame);
    }

    /** As {@link Link#silence}; any thread. */
    long silence() {
        IncomingStream stream = latest;
        return stream == null ? Long.MAX_VALUE : stream.silence();
    }

    /** As {@link Link#sinceCongested}; any thread. */
    long sinceCongested() {
        // After a pause of this process, a shard may ask before the link's thread has run.
        OutgoingStream out = open;
        return out != null && incoming != null && out.isCongested(System.nanoTime())
                ? 0
                : sinceDetectedCongestion();
    }

    private long sinceDetectedCongestion() {
        long at = congestedAt;
        return at == 0 ? Long.MAX_VALUE : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - at);
    }

    /** Starts connecting and checking time-outs. */
    void start() {
        tick();
        connect();
    }

    private void connect() {
        if (closed || finishing) {
            return;
        }
        if (!breaker.tryAcquirePermit()) {
            retryAfter(breaker.getRemainingDelay());
            return;
        }
        try {
            int colon = address.lastIndexOf(':');
            String host = address.substring(0, Math.max(colon, 0));
            int port = Integer.parseInt(address, colon + 1, address.length(), 10);
            OutgoingStream stream =
                    new OutgoingStream(
                            this, loop, transport.connect(host, port, loop), settings.queueBytes());
            outgoing = stream;
            stream.start(hello);
        } catch (IllegalArgumentException e) { // a malformed address
            failed(String.valueOf(e.getMessage()));
        }
    }

    @Nullable String mismatch(Hello answer) {
        return hello.mismatch(answer, node, incarnation);
    }

    /** The outgoing stream's handshake is complete. */
    void established(OutgoingStream stream) {
        breaker.recordSuccess();
        failuresInARow = 0;
        counters.ups.increment();
        LOG.info("link to {}: up", node);
        open = stream;
        notifyListener(() -> listener.up(node, incarnation));
    }

    /** The outgoing stream has ended. */
    void ended(OutgoingStream stream, String reason) {
        if (stream != outgoing) {
            return;
        }
        outgoing = null;
        boolean wasOpen = open == stream;
        open = null;
        if (wasOpen) {
            counters.downs.increment();
            LOG.warn("link to {}: down, {}", node, reason);
            notifyListener(() -> listener.down(node, reason));
        }
        if (finishing) {
            finished.complete(null);
        } else {
            failed(reason);
        }
    }

    private void failed(String reason) {
        if (failuresInARow == settings.timing().breakerFailures()) {
            LOG.warn("link to {}: cannot connect to {}, still trying: {}", node, address, reason);
        } else if (!reason.equals(lastFailure)) {
            LOG.info("link to {}: {}", node, reason);
        }
        lastFailure = reason;
        counters.failures.increment();
        breaker.recordFailure();
        LinkTiming timing = settings.timing();
        long doubled =
                timing.firstRetry().toNanos() << Math.min(failuresInARow++, MAXIMUM_DOUBLINGS);
        long ceiling = Math.min(doubled, timing.longestRetry().toNanos());
        // Jitter, so that the nodes do not all reconnect to a restarted peer at once.
        retryAfter(
                Duration.ofNanos(ThreadLocalRandom.current().nextLong(ceiling / 2, ceiling + 1)));
    }

    private void retryAfter(Duration delay) {
        if (!closed) {
            // Rounded up, so that the breaker's delay has passed.
            loop.schedule(this::connect, delay.toMillis() + 1, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        if (closed) {
            return;
        }
        LinkTiming timing = settings.timing();
        long now = System.nanoTime();
        // At multiples of the period, so that one wake-up serves all peers.
        long period = timing.heartbeat().toNanos();
        loop.schedule(this::tick, period - Math.floorMod(now, period), TimeUnit.NANOSECONDS);
        OutgoingStream out = outgoing;
        if (out != null) {
            out.tick(now, timing);
        }
        IncomingStream in = incoming;
        if (in != null) {
            in.tick(now, timing);
        }
        detectCongestion(now);
    }

    /** A pause of either node counts as congestion until the silence limit ends the streams. */
    private void detectCongestion(long now) {
        OutgoingStream out = open;
        IncomingStream in = incoming;
        if (out != null && in != null && (out.isCongested(now) || in.isCongested(now))) {
            if (sinceDetectedCongestion() > CONGESTION_EPISODE_MILLIS) {
                LOG.warn(
                        "link to {}: congested, or a node has stalled; {} bytes are queued",
                        node,
                        out.queuedBytes());
            }
            congestedAt = now;
        }
    }

    /** Accepts an incoming stream, and ends the previous one first. */
    void accept(IncomingStream stream) {
        if (stream.isEnded()) {
            return;
        }
        IncomingStream before = incoming;
        if (before != null) {
            before.end("a newer stream replaces it");
        }
        incoming = stream;
        stream.accept(this, hello);
        latest = stream;
    }

    void received(List<Frame> frames) {
        for (Frame frame : frames) {
            notifyListener(() -> listener.received(node, frame));
        }
    }

    void lost(IncomingStream stream) {
        if (incoming == stream) {
            incoming = null;
        }
    }

    /** A failure of the listener must not end the stream for all other frames. */
    private void notifyListener(Runnable event) {
        try {
            event.run();
        } catch (RuntimeException e) {
            LOG.error("link to {}: the listener failed", node, e);
        }
    }

    /** Sends the queued frames, then ends the outgoing stream; any thread. */
    CompletableFuture<Void> finish() {
        loop.execute(() -> {
            finishing = true;
            OutgoingStream stream = outgoing;
            if (stream == null || stream != open) {
                finished.complete(null);
            } else {
                stream.finish();
            }
        });
        return finished;
    }

    void close(String reason) {
        if (closed) {
            return;
        }
        finishing = true;
        OutgoingStream out = outgoing;
        if (out != null) {
            out.end(reason);
        }
        IncomingStream in = incoming;
        if (in != null) {
            in.end(reason);
        }
        closed = true;
    }

    PeerStatus status() {
        OutgoingStream stream = open;
        return new PeerStatus(
                node,
                incarnation,
                address,
                stream != null,
                incoming != null,
                switch (breaker.getState()) {
                    case CLOSED -> Breaker.CLOSED;
                    case OPEN -> Breaker.OPEN;
                    case HALF_OPEN -> Breaker.HALF_OPEN;
                },
                stream == null ? 0 : stream.queuedBytes(),
                counters.roundTripNanos.get(),
                counters.sent(),
                counters.received(),
                counters.events(),
                lastFailure);
    }
}
