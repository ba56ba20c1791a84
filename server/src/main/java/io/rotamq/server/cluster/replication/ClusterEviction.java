package io.rotamq.server.cluster.replication;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.replication.placement.ClusterConflict;
import io.rotamq.replication.placement.ClusterIdentity;
import io.rotamq.replication.placement.RecordSet;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Takes a superseded cluster out of etcd: tells its nodes to stop, waits until they have, and
 * deletes its records, the identity last. Every write is conditional, so several nodes can do this
 * at once. All state is guarded by this.
 */
final class ClusterEviction implements Registry.Watcher {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 100;
    private static final int MAX_WRITES = 1_000;
    private static final String IDENTITY = ClusterReplication.PREFIX + ClusterIdentity.KEY;
    private static final String SUPERSEDED =
            ClusterReplication.PREFIX + ClusterIdentity.SUPERSEDED_KEY;
    private static final String RECOVERING =
            ClusterReplication.PREFIX + ClusterIdentity.RECOVERING_KEY;

    private final Registry registry;
    private final String cluster;
    private final boolean recovery;
    private final Map<String, Registry.Entry> entries = new HashMap<>();
    private final Set<String> writing = new HashSet<>();
    private boolean current;

    private ClusterEviction(Registry registry, ClusterConflict.Supersedes conflict) {
        this.registry = registry;
        cluster = conflict.other().id();
        recovery = conflict.recovery();
    }

    /** Blocks until etcd no longer holds that cluster. The registry must not be watched yet. */
    static void run(Registry registry, ClusterConflict.Supersedes conflict) throws IOException {
        ClusterEviction eviction = new ClusterEviction(registry, conflict);
        registry.watch(eviction);
        try {
            eviction.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private synchronized void await() throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (!current || ClusterIdentity.parse(value(IDENTITY)).id().equals(cluster)) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IOException(
                        (recovery
                                        ? "nodes of the cluster that is being recovered still run"
                                        : "nodes without data have created another cluster in etcd")
                                + ", and do not give way: stop them, and start this node again");
            }
            if (current) {
                step();
            }
            wait(POLL_MILLIS);
        }
    }

    private void step() {
        if (recovery && !value(RECOVERING).equals(cluster)) {
            write(RECOVERING, cluster); // first, so that each node knows why it is stopped
        } else if (!value(SUPERSEDED).equals(cluster)) {
            write(SUPERSEDED, cluster);
        } else if (entries.keySet().stream().noneMatch(ClusterEviction::showsRunningNode)) {
            List<String> records =
                    entries.keySet().stream()
                            .filter(ClusterEviction::isRecord)
                            .limit(MAX_WRITES)
                            .toList();
            (records.isEmpty() ? List.of(IDENTITY) : records).forEach(key -> write(key, null));
        }
    }

    private static boolean showsRunningNode(String key) {
        return key.startsWith(ClusterReplication.PREFIX + RecordSet.LIVE)
                || RegistryKey.parse(key) instanceof RegistryKey.OfNode;
    }

    /** Other keys may belong to a cluster with a longer prefix. */
    private static boolean isRecord(String key) {
        return key.startsWith(ClusterReplication.PREFIX)
                ? !List.of(IDENTITY, SUPERSEDED, RECOVERING).contains(key)
                : RegistryKey.parse(key) != null || key.equals(CatalogVersion.KEY);
    }

    private String value(String key) {
        Registry.Entry entry = entries.get(key);
        return entry == null ? "" : entry.value();
    }

    private void write(String key, @Nullable String value) {
        if (!writing.add(key)) {
            return;
        }
        Registry.Entry present = entries.get(key);
        registry.write(
                new Registry.Write(
                        key, value, present == null ? Registry.ABSENT : present.revision(), false),
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {
                        answered(key);
                    }

                    @Override
                    public void conflicted(Registry.@Nullable Entry other) {
                        answered(key);
                    }

                    @Override
                    public void failed(String reason) {
                        answered(key);
                    }
                });
    }

    private synchronized void answered(String key) {
        writing.remove(key);
    }

    @Override
    public synchronized void snapshot(List<Registry.Entry> all, long revision) {
        entries.clear();
        all.forEach(entry -> entries.put(entry.key(), entry));
        current = true;
    }

    @Override
    public synchronized void changed(List<Registry.Change> changes, long revision) {
        for (Registry.Change change : changes) {
            switch (change) {
                case Registry.Change.Written(Registry.Entry entry) ->
                        entries.put(entry.key(), entry);
                case Registry.Change.Removed(String key) -> entries.remove(key);
            }
        }
    }

    @Override
    public synchronized void outdated(String reason) {
        current = false;
    }

    @Override
    public void leaseLost() {
        // Nothing here is leased.
    }
}
