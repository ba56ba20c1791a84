package io.rotamq.core.cluster.adoption;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a process whose replicated store another one has opened look crashed to clients and peers.
 *
 * <p>A failed commit is never reported, because the successor may find the batch committed. After a
 * lost lease, registry writes wait until a commit shows that the store is still this process's. Any
 * thread.
 */
public final class Fencing {
    private static final byte[] PROBE = "core/probe".getBytes(StandardCharsets.UTF_8);

    private final Store store;
    private final Registry registry;
    private final Store guardedStore = new GuardedStore();
    private final Registry guardedRegistry = new GuardedRegistry();

    /** Both guarded by this. */
    private final Deque<Runnable> heldWrites = new ArrayDeque<>();

    private int probes;

    public Fencing(Store store, Registry registry) {
        this.store = store;
        this.registry = registry;
    }

    public Store store() {
        return guardedStore;
    }

    public Registry registry() {
        return guardedRegistry;
    }

    private void probe() {
        synchronized (this) {
            probes++;
        }
        store.write(
                new Batch().delete(Store.Kind.META, PROBE).essential(),
                new OnSuccess(this::confirmed, 1));
    }

    private synchronized void confirmed() {
        probes--;
        while (probes == 0 && !heldWrites.isEmpty()) {
            heldWrites.remove().run();
        }
    }

    private synchronized boolean isInDoubt() {
        return probes > 0 || store.state() instanceof Store.State.Failed;
    }

    private synchronized void submit(Runnable write) {
        if (isInDoubt()) {
            heldWrites.add(write);
        } else {
            write.run();
        }
    }

    private record OnSuccess(Runnable action, int waiters) implements Store.Commit {
        @Override
        public void committed() {
            action.run();
        }

        @Override
        public void failed(Store.Failure failure) {}
    }

    private final class GuardedStore implements Store {
        @Override
        public void write(Batch batch, Store.Commit commit) {
            store.write(batch, new OnSuccess(commit::committed, commit.waiters()));
        }

        @Override
        public Store.State state() {
            Store.State state = store.state();
            return state instanceof Store.State.Failed(String reason)
                    ? new Store.State.Unavailable(reason)
                    : state;
        }

        @Override
        public void forEach(Store.Kind kind, Store.Visitor visitor, Store.Progress progress) {
            store.forEach(kind, visitor, progress);
        }

        @Override
        public void read(
                Store.Kind kind,
                byte[] from,
                byte @Nullable [] to,
                int max,
                Store.Reading reading) {
            store.read(kind, from, to, max, reading);
        }

        @Override
        public void get(Store.Kind kind, List<byte[]> keys, Store.Reading reading) {
            store.get(kind, keys, reading);
        }

        @Override
        public boolean isCollecting() {
            return store.isCollecting();
        }

        @Override
        public long queuedBytes() {
            return store.queuedBytes();
        }

        @Override
        public long queueLimit() {
            return store.queueLimit();
        }

        @Override
        public long spareBytes() {
            return store.spareBytes();
        }
    }

    private final class GuardedRegistry implements Registry {
        @Override
        public void write(Registry.Write write, Registry.Answer answer) {
            submit(() -> registry.write(write, answer));
        }

        @Override
        public void read(String key, Registry.Reading reading) {
            registry.read(key, reading);
        }

        @Override
        public void watch(Registry.Watcher watcher) {
            registry.watch(new LeaseWatcher(watcher));
        }

        @Override
        public Registry.State state() {
            return isInDoubt()
                    ? new Registry.State.Unreachable(
                            "another node may have adopted this node's sessions")
                    : registry.state();
        }

        @Override
        public @Nullable String writeRefusal() {
            return registry.writeRefusal();
        }
    }

    private final class LeaseWatcher implements Registry.Watcher {
        private final Registry.Watcher next;

        LeaseWatcher(Registry.Watcher next) {
            this.next = next;
        }

        @Override
        public void leaseLost() {
            probe();
            next.leaseLost();
        }

        @Override
        public void snapshot(List<Registry.Entry> entries, long revision) {
            next.snapshot(entries, revision);
        }

        @Override
        public void changed(List<Registry.Change> changes, long revision) {
            next.changed(changes, revision);
        }

        @Override
        public void outdated(String reason) {
            next.outdated(reason);
        }
    }
}
