package io.rotamq.core.stream.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.OperationQueue;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows and changes the catalog in the registry. A copy in the node's store serves until the
 * registry answers, and restores the entry if that is lost or outdated. Owned by the first shard.
 */
public final class ClusterCatalog {
    /** Well below etcd's limit on a request. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int MAX_CONFLICTS = 32;
    private static final long REPAIR_MILLIS = 1_000;
    private static final EventType PROBLEM = EventType.warning("stream_catalog_problem");
    private static final LogSubject SUBJECT = LogSubject.of("key", CatalogVersion.KEY);

    private final Registry registry;
    private final Store store;
    private final EventLoop loop;
    private final Listener listener;
    private final OperationQueue updates;
    private volatile CatalogVersion current;
    private boolean registryBehind;
    private long nextRepair;
    private @Nullable String problem;

    /** Runs the streams of each new version. */
    public interface Listener {
        /** {@code diverged} if it does not descend from the previous one. */
        void adopted(CatalogVersion version, boolean diverged);
    }

    /** Derives the next version; called again after a conflict. */
    public interface Update {
        CatalogVersion apply(CatalogVersion current) throws StreamException;
    }

    /** A version, and the registry's revision that has it. */
    public record Committed(CatalogVersion version, long revision) {}

    /** Reads the store, so no shard calls it. */
    public ClusterCatalog(Registry registry, Store store, EventLoop loop, Listener listener) {
        this.registry = registry;
        this.store = store;
        this.loop = loop;
        this.listener = listener;
        this.updates = new OperationQueue(loop);
        this.current = CatalogVersion.stored(store);
    }

    /** Any thread. */
    public CatalogVersion current() {
        return current;
    }

    /** Takes the registry's value, which is null if there is no entry. */
    public void watched(@Nullable String value) {
        problem = null;
        try {
            learn(value);
        } catch (StoreException e) {
            problem = e.getMessage();
            registryBehind = false;
            report(e.getMessage());
        }
    }

    /** Why the registry's value cannot be used; null if it can. */
    public @Nullable String problem() {
        return problem;
    }

    /** Whether this node's copy has yet to be written back. */
    public boolean isRegistryBehind() {
        return registryBehind;
    }

    /** Takes another node's version if it is newer. */
    public void offered(String value) {
        try {
            CatalogVersion version = CatalogVersion.decode(value);
            if (version.succeeds(current)) {
                adopt(version);
            }
        } catch (StoreException e) {
            report(e.getMessage());
        }
    }

    /** Any thread; the callback runs on the first shard. */
    public void update(Update update, Callback<Committed> then) {
        updates.submit(done -> registry.read(CatalogVersion.KEY, new Attempt(update, done)), then);
    }

    /** Refuses definitions that the registry has no room for. Any thread. */
    public void checkSize(Catalog next) throws StreamException {
        encode(current.with(next));
    }

    private static String encode(CatalogVersion version) throws StreamException {
        String value = version.encode();
        if (value.length() > MAX_BYTES) {
            throw StreamException.conflict(
                    "the definitions of all streams of a cluster must fit in 1 MiB");
        }
        return value;
    }

    public void tick() {
        if (registryBehind && loop.now() >= nextRepair) {
            nextRepair = Long.MAX_VALUE;
            update(
                    same -> same,
                    Callback.of(_ -> nextRepair = 0, _ -> nextRepair = loop.now() + REPAIR_MILLIS));
        }
    }

    private void learn(@Nullable String value) {
        CatalogVersion version = value == null ? CatalogVersion.NONE : CatalogVersion.decode(value);
        registryBehind = current.succeeds(version);
        if (!registryBehind && version.origin() != current.origin() && !names().isEmpty()) {
            throw new StoreException(
                    "this node has the streams "
                            + names()
                            + ", but etcd has unrelated definitions: check cluster.prefix; if etcd"
                            + " lost its data, start this node first, with a new prefix");
        }
        if (!registryBehind && !version.equals(current)) {
            adopt(version);
        }
    }

    private void adopt(CatalogVersion version) {
        boolean diverged = !version.succeeds(current);
        if (diverged) {
            report("etcd has other definitions, which replace this node's of " + names());
        }
        current = version;
        Batch copy =
                new Batch()
                        .put(
                                Store.Kind.META,
                                CatalogVersion.KEY.getBytes(UTF_8),
                                version.encode().getBytes(UTF_8));
        store.write(
                copy.essential(),
                new Store.Commit() {
                    @Override
                    public void committed() {}

                    @Override
                    public void failed(Store.Failure failure) {
                        loop.execute(() ->
                                report("this node's copy was not saved: " + failure.message()));
                    }
                });
        listener.adopted(version, diverged);
    }

    private List<String> names() {
        return current.catalog().streams().stream().map(StreamDefinition::name).toList();
    }

    private void report(@Nullable String detail) {
        loop.meter().event(PROBLEM, SUBJECT, detail);
    }

    /** One read-modify-write. */
    private final class Attempt implements Registry.Reading, Registry.Answer {
        private final Update update;
        private final Callback<Committed> then;
        private CatalogVersion wanted = CatalogVersion.NONE;
        private int writes;

        Attempt(Update update, Callback<Committed> then) {
            this.update = update;
            this.then = then;
        }

        @Override
        public void found(Registry.@Nullable Entry entry) {
            loop.execute(() -> {
                try {
                    write(entry);
                } catch (StreamException e) {
                    then.failed(e);
                } catch (StoreException e) {
                    then.failed(StreamException.unavailable("etcd: " + e.getMessage()));
                }
            });
        }

        private void write(Registry.@Nullable Entry entry) throws StreamException {
            learn(entry == null ? null : entry.value());
            long revision = entry == null ? Registry.ABSENT : entry.revision();
            wanted = update.apply(current);
            if (wanted.equals(current) && !registryBehind) {
                then.done(new Committed(wanted, revision));
                return;
            }
            String value = encode(wanted);
            if (writes++ > MAX_CONFLICTS) {
                throw StreamException.unavailable(
                        "other nodes keep changing the streams; try again");
            }
            registry.write(new Registry.Write(CatalogVersion.KEY, value, revision, false), this);
        }

        @Override
        public void written(long revision) {
            loop.execute(() -> {
                if (wanted.succeeds(current)) {
                    adopt(wanted);
                }
                then.done(new Committed(wanted, revision));
            });
        }

        @Override
        public void conflicted(Registry.@Nullable Entry present) {
            found(present);
        }

        @Override
        public void failed(String reason) {
            String effect = writes == 0 ? "nothing was changed" : "the change may still be made";
            loop.execute(() ->
                    then.failed(StreamException.unavailable("etcd: " + reason + "; " + effect)));
        }
    }
}
