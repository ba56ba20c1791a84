package io.rotamq.server.cluster.replication;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.replication.placement.ClusterIdentity;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hides another cluster's records from a running node, which would otherwise link to that cluster's
 * nodes and give up its sessions to them. Thread-safe.
 */
final class ClusterGuard implements Registry {

    private static final String KEY = ClusterReplication.PREFIX + ClusterIdentity.KEY;
    private static final String REASON = "etcd describes another cluster than this node's data";

    private final Registry registry;
    private final Supplier<String> clusterId;
    private final Consumer<String> fence;
    private volatile boolean foreign;

    /** {@code clusterId} is empty while the node has none; {@code fence} gets the reason, once. */
    ClusterGuard(Registry registry, Supplier<String> clusterId, Consumer<String> fence) {
        this.registry = registry;
        this.clusterId = clusterId;
        this.fence = fence;
    }

    @Override
    public void write(Write write, Answer answer) {
        if (foreign) {
            answer.failed(REASON);
        } else {
            registry.write(write, answer);
        }
    }

    @Override
    public void read(String key, Reading reading) {
        if (foreign) {
            reading.failed(REASON);
        } else {
            registry.read(key, reading);
        }
    }

    @Override
    public void watch(Watcher watcher) {
        registry.watch(new Filter(watcher));
    }

    @Override
    public State state() {
        return foreign ? new State.Unreachable(REASON) : registry.state();
    }

    @Override
    public @Nullable String writeRefusal() {
        return registry.writeRefusal();
    }

    private final class Filter implements Watcher {
        private final Watcher next;

        Filter(Watcher next) {
            this.next = next;
        }

        @Override
        public void snapshot(List<Entry> entries, long revision) {
            entries.forEach(this::check);
            if (!foreign) {
                next.snapshot(entries, revision);
            }
        }

        @Override
        public void changed(List<Change> changes, long revision) {
            for (Change change : changes) {
                if (change instanceof Change.Written(Entry entry)) {
                    check(entry);
                }
            }
            if (!foreign) {
                next.changed(changes, revision);
            }
        }

        private void check(Entry entry) {
            if (foreign || !entry.key().equals(KEY)) {
                return;
            }
            String own = clusterId.get();
            if (!own.isEmpty() && !own.equals(ClusterIdentity.parse(entry.value()).id())) {
                foreign = true;
                next.outdated(REASON);
                fence.accept(REASON);
            }
        }

        @Override
        public void outdated(String reason) {
            next.outdated(reason);
        }

        @Override
        public void leaseLost() {
            next.leaseLost();
        }
    }
}
