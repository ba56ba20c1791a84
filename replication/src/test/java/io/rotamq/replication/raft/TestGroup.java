package io.rotamq.replication.raft;

import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.core.ConditionFactory;

/** One Raft group on three Ratis servers in this process, connected over loopback. */
final class TestGroup implements AutoCloseable {
    private static final AtomicLong VERSIONS = new AtomicLong();

    final UUID id = UUID.randomUUID();
    final List<String> peers = new ArrayList<>();
    private final Map<String, RaftHost> hosts = new HashMap<>();
    private final Path directory;
    private final long reserve;

    TestGroup(Path directory, long reserve) throws IOException {
        this.directory = directory;
        this.reserve = reserve;
        start(newPeer(), 0).bootstrap(id);
        grow();
        grow();
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10));
    }

    String newPeer() {
        peers.add("n" + peers.size() + "_" + UUID.randomUUID());
        return peers.getLast();
    }

    String grow() throws IOException {
        String peer = newPeer();
        start(peer, 0).join(id);
        eventually().until(() -> leader().reconfigure(Set.copyOf(hosts.keySet())).join());
        // The change is committed without it, and a test may stop it next.
        awaitApplied(peer);
        return peer;
    }

    RaftHost start(String peer, int port) throws IOException {
        RaftHost host =
                new RaftHost(
                        peer,
                        directory.resolve(peer),
                        new RaftEndpoint("127.0.0.1", port, null),
                        _ -> StorageSettings.of(store(peer), Sync.COMMIT).withReserve(reserve));
        hosts.put(peer, host);
        PeerResolver.update(peer, "127.0.0.1:" + host.port(), VERSIONS.incrementAndGet());
        return host;
    }

    Path store(String peer) {
        return directory.resolve(peer + "-store");
    }

    /** Returns the port that the peer had. */
    int stop(String peer) throws IOException {
        try (RaftHost host = hosts.remove(peer)) {
            return host.port();
        }
    }

    RaftHost host(String peer) {
        return hosts.get(peer);
    }

    /** The Raft files of a peer's replica. */
    Path files(String peer) {
        return directory.resolve(peer).resolve(id.toString());
    }

    Replica replica(String peer) {
        return hosts.get(peer).replica(id);
    }

    Replica leader() {
        return eventually()
                .until(
                        () ->
                                hosts.keySet().stream()
                                        .map(this::replica)
                                        .filter(replica -> replica != null && replica.isLeader())
                                        .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    Replica elect(String peer) {
        eventually()
                .until(() ->
                        replica(peer).isLeader()
                                || (leader().transferLeadership(peer).join()
                                        && replica(peer).isLeader()));
        return replica(peer);
    }

    /** A commit needs only a majority, and a follower applies it later than the leader. */
    void awaitApplied(String peer) {
        long last = leader().lastIndex();
        eventually().until(() -> replica(peer).appliedIndex() >= last);
    }

    GroupWriter writer(String peer) {
        return eventually()
                .ignoreException(StoreException.class)
                .until(
                        () ->
                                elect(peer)
                                        .openWriter(
                                                StorePhase.ACTIVE,
                                                GroupWriter.Lifetime.UNTIL_FENCED),
                        Objects::nonNull);
    }

    static CompletableFuture<String> write(Store store, Batch batch) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        store.write(
                batch,
                new Store.Commit() {
                    @Override
                    public void committed() {
                        outcome.complete("committed");
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        outcome.complete(failure.cause().name());
                    }
                });
        // JUnit's time limit cannot interrupt a join.
        return outcome.orTimeout(5, TimeUnit.MINUTES);
    }

    @Override
    public void close() throws IOException {
        for (RaftHost host : hosts.values()) {
            host.close();
        }
    }
}
