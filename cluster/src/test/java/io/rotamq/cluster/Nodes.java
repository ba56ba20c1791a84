package io.rotamq.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Nodes with links on real sockets, and the network between each two of them. */
final class Nodes implements Closeable {
    /** Faster than in life, so that tests need not wait long; slow enough for a busy machine. */
    static final LinkTiming TIMING =
            new LinkTiming(
                    Duration.ofMillis(150),
                    Duration.ofMillis(1000),
                    Duration.ofSeconds(5),
                    Duration.ofMillis(20),
                    Duration.ofMillis(200),
                    5,
                    Duration.ofMillis(300));

    private final Map<String, GrpcLink> links = new ConcurrentHashMap<>();
    private final Map<String, Proxy> proxies = new ConcurrentHashMap<>();
    private final long queueBytes;
    private final int threads;

    Nodes(long queueBytes, int threads) {
        this.queueBytes = queueBytes;
        this.threads = threads;
    }

    GrpcLink open(String node, long incarnation) {
        return open(node, settings("test", node, incarnation, null));
    }

    GrpcLink open(String node, long incarnation, LinkTiming timing) {
        LinkIdentity self = new LinkIdentity("test", node, incarnation);
        return open(
                node, new LinkSettings(self, "127.0.0.1", 0, queueBytes, threads, timing, null));
    }

    LinkSettings settings(String cluster, String node, long incarnation, @Nullable LinkTls tls) {
        LinkIdentity self = new LinkIdentity(cluster, node, incarnation);
        return new LinkSettings(self, "127.0.0.1", 0, queueBytes, threads, TIMING, tls);
    }

    GrpcLink open(String node, LinkSettings settings) {
        try {
            GrpcLink link = GrpcLink.open(settings);
            links.put(node, link);
            return link;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The network for the streams of one node to another. */
    Proxy between(String from, String to) {
        return proxies.computeIfAbsent(from + ">" + to, key -> new Proxy(() -> port(to)));
    }

    String address(String from, String to) {
        return "127.0.0.1:" + between(from, to).port();
    }

    private int port(String node) {
        return links.get(node).port();
    }

    PeerStatus status(String node, String peer) {
        return links.get(node).peers().stream()
                .filter(status -> status.node().equals(peer))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() throws IOException {
        for (Proxy proxy : proxies.values()) {
            proxy.close();
        }
        links.values().forEach(GrpcLink::close);
    }
}
