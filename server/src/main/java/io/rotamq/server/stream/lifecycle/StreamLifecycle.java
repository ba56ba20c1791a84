package io.rotamq.server.stream.lifecycle;

import io.rotamq.api.BlockingCall;
import io.rotamq.config.settings.StreamSettings;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.Logs;
import io.rotamq.core.port.Store;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.core.stream.cluster.ClusterStreams;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.server.group.conversion.DuplicateShareNames;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops a broker's streams, standalone or in a cluster. Blocks; never for a shard's
 * thread.
 */
public final class StreamLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(StreamLifecycle.class);
    private static final long MAX_BUFFER_BYTES = 64 << 20;
    private static final Duration DELAYED_WAIT = Duration.ofSeconds(2);
    private static final Duration DELAYED_POLL = Duration.ofMillis(2);

    private final Streams streams;
    private final @Nullable Cluster cluster;
    private @Nullable BlockingCall<Catalog> opening;
    private @Nullable ClusterStreams replicated;
    private @Nullable StandaloneImport standalone;

    public StreamLifecycle(Streams streams, @Nullable Cluster cluster) {
        this.streams = streams;
        this.cluster = cluster;
    }

    /**
     * The same for a node that may bring standalone streams into its cluster.
     *
     * @param logStore holds the logs
     * @param progress takes how much of how much is imported, for the operator
     */
    public void open(
            Store store,
            Store logStore,
            Logs logs,
            @Nullable Slots slots,
            Consumer<String> progress) {
        long bufferBytes = Math.min(MAX_BUFFER_BYTES, Runtime.getRuntime().maxMemory() / 8);
        if (cluster != null && slots != null) {
            replicated =
                    ClusterStreams.open(
                            streams,
                            cluster,
                            store,
                            slots,
                            Thread::startVirtualThread,
                            bufferBytes);
            standalone = new StandaloneImport(store, logStore, logs, replicated, progress);
            return;
        }
        if (!CatalogVersion.stored(store).catalog().streams().isEmpty()) {
            LOG.warn(
                    "This store is of a cluster with streams, which a standalone broker neither"
                            + " captures nor serves");
        }
        StandaloneImport.clearMark(store);
        opening = new BlockingCall<>();
        streams.open(store, logs, bufferBytes, opening);
    }

    /** Waits for the nodes that bring standalone streams into a new cluster; false if none does. */
    public interface Imports {
        boolean await() throws IOException;
    }

    /**
     * Once the shards work and the node has joined: waits for the streams, then applies the
     * configuration file.
     */
    public void start(StreamSettings settings, Imports imports)
            throws StreamException, IOException {
        if (opening != null) {
            opening.await();
        } else if (replicated != null) {
            join(replicated);
            if (imports.await()) {
                // Reads the catalog from etcd, of which this node's watch may not have told yet.
                BlockingCall.<Catalog>of(then -> streams.change(same -> same, then));
            }
        }
        Streams.Change merge =
                current -> ConfiguredStreams.merge(settings.declared(), current).catalog();
        ConfiguredStreams.merge(settings.declared(), streams.catalog())
                .problems()
                .forEach(problem -> LOG.warn("{}", problem.line()));
        try {
            if (!isApplied(merge)) {
                BlockingCall.<Catalog>of(then -> streams.change(merge, then));
            }
        } catch (StreamException e) {
            // Another node that does not confirm must not keep this one from starting.
            if (replicated == null || !isApplied(merge)) {
                throw e;
            }
            LOG.warn("Streams of the configuration file: {}", e.getMessage());
        }
        warnOfNamesakes(settings);
        streams.delayed().releasing(true);
    }

    private void warnOfNamesakes(StreamSettings settings) {
        for (StreamDefinition declared : settings.declared()) {
            StreamDefinition stored = streams.catalog().find(declared.name()).orElse(declared);
            for (GroupDefinition each : declared.groups()) {
                DuplicateShareNames.leftBehind(
                                each.group(), stored, other -> declared.group(other).isPresent())
                        .forEach(problem -> LOG.warn("{}", problem.line()));
            }
        }
    }

    /**
     * Stops releasing delayed messages, and waits for those that the next leader would repeat.
     *
     * @param barrier returns once every shard has finished its current task
     */
    public void stopReleasing(Runnable barrier) {
        streams.delayed().releasing(false);
        barrier.run();
        waitWhile(streams.delayed()::hasUnfinishedReleases);
    }

    /** Wills and QoS 0 publishes have no acknowledgement that would hold the stop up. */
    public void awaitDelayedWrites() {
        waitWhile(() -> streams.delayed().uncommittedBytes().get() > 0);
    }

    private static void waitWhile(BooleanSupplier busy) {
        long began = System.nanoTime();
        while (busy.getAsBoolean() && System.nanoTime() - began < DELAYED_WAIT.toNanos()) {
            LockSupport.parkNanos(DELAYED_POLL.toNanos());
        }
    }

    /** Before the shards stop. */
    public void close() {
        ClusterStreams leaving = replicated;
        try {
            if (leaving != null) {
                BlockingCall.<Boolean>of(then -> leaving.leave(() -> then.done(true)));
            }
        } catch (StreamException e) {
            LOG.warn("Streams did not stop in order: {}", e.getMessage());
        }
    }

    /**
     * In place of {@link #open} and {@link #start}, for an adopted node: it leads nothing, but its
     * wills are captured.
     */
    public void openAdopted(Store store) {
        replicated =
                ClusterStreams.open(
                        streams,
                        Objects.requireNonNull(cluster),
                        store,
                        new NoSlots(),
                        Runnable::run,
                        MAX_BUFFER_BYTES);
    }

    private static final class NoSlots implements Slots {
        @Override
        public void start(Listener listener) {}

        @Override
        public int count() {
            return 0;
        }

        @Override
        public @Nullable String leader(int slot) {
            return null;
        }
    }

    private void join(ClusterStreams joining) throws StreamException {
        if (!BlockingCall.<Boolean>of(joining::join)) {
            LOG.warn("etcd has not registered this node yet: its streams may be out of date");
        }
        Objects.requireNonNull(standalone).run(streams.catalog());
    }

    private boolean isApplied(Streams.Change change) throws StreamException {
        Catalog current = streams.catalog();
        return change.apply(current).resolve(current, () -> 0).streams().equals(current.streams());
    }
}
