package io.rotamq.server.stream.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.api.BlockingCall;
import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.job.deadletter.queue.DeadLetterIndex;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Logs;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.stream.CatalogRecord;
import io.rotamq.core.stream.Redrive;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.cluster.ClusterStreams;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.storage.cold.Blocking;
import io.rotamq.storage.cold.LogTransfer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the streams of a formerly standalone store into the slots of a new cluster: copies the
 * logs, declares the streams, then deletes the originals. The next start continues an interrupted
 * import.
 *
 * <p>The logs are in the node's store, or else in the one from which it is being seeded. Each start
 * then resets the node's store to that seed, until the import has ended.
 */
final class StandaloneImport {
    private static final Logger LOG = LoggerFactory.getLogger(StandaloneImport.class);
    private static final Duration ELECTION = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(20);

    /**
     * In the store of the logs from the end of the copy to that of the import. Equal identifiers
     * prove no copy: the store may come from a backup.
     */
    private static final byte[] COPIED = "stream-import-copied".getBytes(UTF_8);

    private final Store store;
    private final Store logStore;
    private final Logs logs;
    private final ClusterStreams cluster;
    private final Consumer<String> progress;

    StandaloneImport(
            Store store,
            Store logStore,
            Logs logs,
            ClusterStreams cluster,
            Consumer<String> progress) {
        this.store = store;
        this.logStore = logStore;
        this.logs = logs;
        this.cluster = cluster;
        this.progress = progress;
    }

    /**
     * Does nothing if the store has no standalone streams.
     *
     * @param declared the cluster's streams
     */
    void run(Catalog declared) throws StreamException {
        List<CatalogRecord> stored = Streams.stored(store);
        boolean copied = isCopied(store);
        List<StreamDefinition> waiting =
                stored.stream()
                        .filter(each -> !each.deleted())
                        .map(CatalogRecord::stream)
                        .filter(each ->
                                !copied
                                        || declared.find(each.name())
                                                .filter(same -> same.id() == each.id())
                                                .isEmpty())
                        .toList();
        if (!waiting.isEmpty() && !declared.streams().isEmpty()) {
            throw StreamException.conflict(
                    "this store holds the standalone streams "
                            + waiting.stream().map(StreamDefinition::name).toList()
                            + ", but the cluster has streams of its own: make this the first node"
                            + " of a new cluster, delete them standalone, or use another data"
                            + " directory");
        }
        try {
            if (!waiting.isEmpty()) {
                copyAndDeclare(cluster.place(new Catalog(waiting)));
            }
            for (CatalogRecord record : stored) {
                removeOriginal(record);
            }
            clearMark(store);
        } catch (IOException | StoreException e) {
            throw StreamException.unavailable(
                    "cannot move the standalone streams into the cluster: "
                            + e.getMessage()
                            + "; nothing is lost, and the next start continues");
        }
    }

    /** Must precede a standalone run, which outdates any copy. */
    static void clearMark(Store store) {
        try {
            if (isCopied(store)) {
                Blocking.write(store, new Batch().delete(Store.Kind.META, COPIED));
            }
        } catch (IOException e) {
            throw new StoreException(String.valueOf(e.getMessage()), e);
        }
    }

    private static boolean isCopied(Store store) {
        AtomicBoolean found = new AtomicBoolean();
        store.forEach(
                Store.Kind.META,
                (key, _) -> found.compareAndSet(false, Arrays.equals(key, COPIED)));
        return found.get();
    }

    private void copyAndDeclare(Catalog imported) throws IOException, StreamException {
        cluster.slots().start();
        Map<String, Long> sizes = new HashMap<>();
        for (StreamDefinition stream : imported.streams()) {
            for (int partition : stream.indexes()) {
                String name = stream.logName(partition);
                sizes.put(name, LogTransfer.size(logs.open(name)));
            }
        }
        long total = sizes.values().stream().mapToLong(Long::longValue).sum();
        long done = 0;
        for (StreamDefinition stream : imported.streams()) {
            LOG.info("Moving stream {} into the cluster", stream.name());
            List<String> cursors = cursors(imported, stream);
            for (int partition : stream.indexes()) {
                done += sizes.getOrDefault(stream.logName(partition), 0L);
                long end = done;
                copy(stream, partition, cursors, left -> report(end - left, total));
            }
        }
        LOG.info("Copied the streams into the cluster: {} records", total);
        Blocking.write(logStore, new Batch().put(Store.Kind.META, COPIED, new byte[1]).essential());
        BlockingCall.<Catalog>of(then -> cluster.adopt(imported, then));
    }

    /** An election ends this node's term in a slot, which then comes back to it. */
    private void copy(
            StreamDefinition stream, int partition, List<String> cursors, LongConsumer left)
            throws IOException {
        String name = stream.logName(partition);
        while (true) {
            Slots.Leadership term = awaitLeadership(stream, partition);
            try {
                LogTransfer.copy(logs.open(name), term.logs().open(name), cursors, left);
                return;
            } catch (IOException | StoreException e) {
                if (!hasEnded(term)) {
                    throw e;
                }
                LOG.warn(
                        "Moving stream {} goes on after an election: {}",
                        stream.name(),
                        e.getMessage());
            }
        }
    }

    private static boolean hasEnded(Slots.Leadership term) {
        return term.store().state() instanceof Store.State.Failed;
    }

    /** Any group may have redriven dead letters from the stream. */
    private static List<String> cursors(Catalog catalog, StreamDefinition stream) {
        List<String> names =
                new ArrayList<>(List.of(DeadLetterIndex.CURSOR, DeadLetterIndex.DISCARDED_CURSOR));
        stream.groups().forEach(each -> names.add(each.cursorName()));
        catalog.streams().stream()
                .flatMap(each -> each.groups().stream())
                .map(Redrive::cursorName)
                .forEach(names::add);
        return names;
    }

    private Slots.Leadership awaitLeadership(StreamDefinition stream, int partition)
            throws IOException {
        for (long begun = System.nanoTime(); System.nanoTime() - begun < ELECTION.toNanos(); ) {
            Slots.Leadership leadership = cluster.slots().find(stream, partition);
            if (leadership != null && !hasEnded(leadership)) {
                return leadership;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        throw new IOException(
                "this node does not lead all slots; it must be the first node of a new cluster, and"
                        + " most of the nodes must run");
    }

    private void report(long copied, long total) {
        progress.accept(
                String.format(Locale.ROOT, "%,d of %,d records of its streams", copied, total));
    }

    private void removeOriginal(CatalogRecord record) throws IOException {
        for (int partition : record.stream().indexes()) {
            Log log = logs.open(record.stream().logName(partition));
            if (record.deleted()) {
                LogTransfer.delete(log);
            } else {
                LogTransfer.release(log);
            }
        }
        Blocking.write(store, CatalogRecord.erase(record.stream()));
    }
}
