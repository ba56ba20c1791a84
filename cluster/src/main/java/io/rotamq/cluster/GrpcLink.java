package io.rotamq.cluster;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.netty.channel.EventLoop;
import io.rotamq.cluster.wire.Hello;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.formats.limit.UnknownPeers;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Link} on gRPC. Each pair of nodes has one stream in each direction, each on its own
 * connection. A stream is accepted only from a process named in {@link #connect}; one that arrives
 * earlier waits briefly for that call.
 *
 * <p>Each attempt has a new connection, so nothing stale is reused.
 */
public final class GrpcLink implements Link, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcLink.class);

    /** The limit on streams that wait to be accepted. */
    private static final int WAITING_LIMIT = 256;

    private static final long FLUSH_MILLIS = 2000;

    private final LinkSettings settings;
    private final LinkTransport transport;
    private final Server server;
    private final int port;
    private final Map<String, PeerConnection> peers = new ConcurrentHashMap<>();

    /** Streams from nodes that are not known yet. Each entry is confined to its node's thread. */
    private final Map<String, Waiting> waiting = new ConcurrentHashMap<>();

    private final UnknownPeers unknown = new UnknownPeers();
    private final LongAdder refused = new LongAdder();
    private volatile @Nullable Listener listener;
    private boolean closed;

    private record Waiting(IncomingStream stream, long incarnation) {}

    private GrpcLink(LinkSettings settings) throws IOException {
        this.settings = settings;
        this.transport = new LinkTransport(settings);
        StreamAcceptor acceptor = new StreamAcceptor();
        try {
            this.server = transport.listen(acceptor::begin, unknown);
        } catch (IOException | RuntimeException e) {
            transport.stop();
            throw e;
        }
        this.port = server.getPort();
    }

    /**
     * Starts listening.
     *
     * @throws IOException if the port cannot be bound or the TLS files are unusable
     */
    public static GrpcLink open(LinkSettings settings) throws IOException {
        return new GrpcLink(settings);
    }

    /** The port that it listens on. */
    public int port() {
        return port;
    }

    @Override
    public void listen(Listener listener) {
        this.listener = listener;
    }

    @Override
    public synchronized void connect(String node, long incarnation, String address) {
        Listener target = listener;
        if (target == null) {
            throw new IllegalStateException("nobody listens");
        }
        PeerConnection before = peers.get(node);
        if (closed || before != null && before.is(incarnation, address)) {
            return;
        }
        PeerConnection peer =
                new PeerConnection(hello(node, incarnation), address, settings, transport, target);
        peers.put(node, peer);
        transport
                .loop(node)
                .execute(() -> {
                    if (before != null) {
                        before.close("a newer process replaces it");
                    }
                    peer.start();
                    acceptWaiting(peer);
                });
    }

    private Hello hello(String to, long toIncarnation) {
        LinkIdentity self = settings.self();
        return new Hello(
                Hello.VERSION,
                Hello.VERSION,
                self.cluster(),
                self.node(),
                self.incarnation(),
                to,
                toIncarnation);
    }

    private void acceptWaiting(PeerConnection peer) {
        Waiting pending = waiting.get(peer.node());
        if (pending != null && peer.isProcess(pending.incarnation)) {
            waiting.remove(peer.node());
            accept(peer, pending.stream);
        }
    }

    private void accept(PeerConnection peer, IncomingStream stream) {
        unknown.recognize(stream.remoteAddress());
        peer.accept(stream);
    }

    @Override
    public synchronized void disconnect(String node) {
        PeerConnection peer = peers.remove(node);
        if (peer != null) {
            transport.loop(node).execute(() -> peer.close("it has left the cluster"));
        }
    }

    @Override
    public Sent send(String node, Frame frame) {
        PeerConnection peer = peers.get(node);
        return peer == null ? Sent.DOWN : peer.send(frame);
    }

    @Override
    public long silence(String node) {
        PeerConnection peer = peers.get(node);
        return peer == null ? Long.MAX_VALUE : peer.silence();
    }

    @Override
    public long silenceLimit() {
        return settings.timing().silence().toMillis();
    }

    @Override
    public long sinceCongested(String node) {
        PeerConnection peer = peers.get(node);
        return peer == null ? Long.MAX_VALUE : peer.sinceCongested();
    }

    /**
     * Validates the certificate files without changing anything; the result puts them in use.
     *
     * @throws IOException if they are unusable
     */
    public Runnable prepareReload() throws IOException {
        return transport.prepareReload();
    }

    /** The current status of all peers, sorted by name. */
    public List<PeerStatus> peers() {
        return peers.values().stream()
                .map(PeerConnection::status)
                .sorted(Comparator.comparing(PeerStatus::node))
                .toList();
    }

    /** The number of refused streams: wrong cluster, version or process, or not a node at all. */
    public long refused() {
        return refused.sum();
    }

    /** Sends the queued frames, for a limited time, and closes all streams. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        CompletableFuture<?>[] flushed =
                peers.values().stream()
                        .map(PeerConnection::finish)
                        .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(flushed)
                .completeOnTimeout(null, FLUSH_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        peers.forEach((node, peer) ->
                transport.loop(node).execute(() -> peer.close("this node is closing")));
        server.shutdownNow();
        transport.stop();
    }

    /** Matches incoming streams with known peers. */
    private final class StreamAcceptor implements IncomingStream.Acceptor {
        ServerCall.Listener<byte[]> begin(ServerCall<byte[], byte[]> call, Metadata headers) {
            IncomingStream stream = new IncomingStream(call, this, settings.timing());
            unknown.called(stream.remoteAddress());
            InboundActivity.onBytes(stream::bytesArrived);
            return stream;
        }

        @Override
        public @Nullable String mismatch(Hello hello) {
            return hello(hello.node(), hello.incarnation())
                    .mismatch(hello, hello.node(), hello.incarnation());
        }

        @Override
        public EventLoop loop(String node) {
            return transport.loop(node);
        }

        @Override
        public void arrived(IncomingStream stream, Hello hello) {
            String node = hello.node();
            PeerConnection peer = peers.get(node);
            if (peer != null && peer.isProcess(hello.incarnation())) {
                accept(peer, stream);
                return;
            }
            if (waiting.size() >= WAITING_LIMIT) {
                stream.refuse("too many streams are waiting to be accepted");
                return;
            }
            Waiting pending = new Waiting(stream, hello.incarnation());
            Waiting before = waiting.put(node, pending);
            if (before != null) {
                before.stream.refuse("a newer stream replaces it");
            }
            // Shorter than the other side's handshake time-out, so that it learns the reason.
            long millis = settings.timing().patience().toMillis() * 4 / 5;
            transport
                    .loop(node)
                    .schedule(() -> expire(node, pending), millis, TimeUnit.MILLISECONDS);
        }

        private void expire(String node, Waiting pending) {
            if (waiting.remove(node, pending)) {
                PeerConnection peer = peers.get(node);
                pending.stream.refuse(
                        peer == null
                                ? "it is not known to be a node of this cluster"
                                : "process %d is not its registered process"
                                        .formatted(pending.incarnation));
            }
        }

        @Override
        public void refused(String remote, String reason) {
            refused.increment();
            LOG.warn("link: refused {}: {}", remote, reason);
        }
    }
}
