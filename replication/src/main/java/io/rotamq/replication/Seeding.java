package io.rotamq.replication;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.replication.raft.GroupWriter;
import io.rotamq.replication.raft.StorePhase;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.cold.Blocking;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the content of a replicated store, through its log. Blocks the calling thread. */
final class Seeding {
    private static final Logger LOG = LoggerFactory.getLogger(Seeding.class);
    private static final int BATCH_BYTES = 1 << 20;
    private static final int PAGE_ENTRIES = 64;

    /**
     * Of the kind LOG, the queues' pages sort before this key, and the logs' records from it on.
     */
    private static final byte[] FIRST_LOG = {0, 1};

    private final Store target;
    private final Batch batch = new Batch();
    private long total;
    private long copied;

    private Seeding(Store target) {
        this.target = target;
    }

    static boolean isEmpty(Store store) {
        return Stream.of(Store.Kind.values()).allMatch(kind -> isEmpty(store, kind));
    }

    static boolean isEmpty(Store store, Store.Kind kind) {
        try {
            return read(store, kind, new byte[0], null, 1).isEmpty();
        } catch (StoreException unreadable) {
            return false;
        }
    }

    private static List<Store.Entry> read(
            Store store, Store.Kind kind, byte[] from, byte @Nullable [] to, int max) {
        CompletableFuture<List<Store.Entry>> found = new CompletableFuture<>();
        store.read(
                kind,
                from,
                to,
                max,
                new Store.Reading() {
                    @Override
                    public void read(List<Store.Entry> entries, boolean more) {
                        found.complete(entries);
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        found.completeExceptionally(new StoreException(failure.message()));
                    }
                });
        try {
            return found.join();
        } catch (CompletionException e) {
            throw new StoreException(
                    "cannot read the store to copy: " + found.exceptionNow().getMessage(), e);
        }
    }

    /** Copies the seed, or only clears the store if there is none, and marks it active. */
    static void run(StorageSettings seed, GroupWriter writer) {
        Interval report = new Interval(Duration.ofSeconds(5));
        if (Files.exists(seed.directory())) {
            try (RocksDbStore source = RocksDbStore.open(seed)) {
                copy(
                        source,
                        true,
                        writer.store(),
                        progress -> {
                            if (report.tryRestart()) {
                                LOG.info(
                                        "Copying {} into its Raft group: {}",
                                        seed.directory(),
                                        progress);
                            }
                        });
            }
        } else {
            clear(writer.store());
        }
        writer.setPhase(StorePhase.ACTIVE);
    }

    /**
     * Replaces the target's content with that of the source.
     *
     * @param withLogs false to leave out the logs' records, cursors and rows
     * @param progress takes how much of how much is copied, for the operator
     */
    static void copy(Store source, boolean withLogs, Store target, Consumer<String> progress) {
        clear(target);
        new Seeding(target).copy(source, withLogs, progress);
    }

    static void clear(Store target) {
        Seeding seeding = new Seeding(target);
        forEach(
                target,
                true,
                kind ->
                        (key, _) -> {
                            seeding.batch.delete(kind, key);
                            seeding.commitIfFull();
                        });
        seeding.commit();
    }

    private void copy(Store source, boolean withLogs, Consumer<String> progress) {
        // Reading is far cheaper than replicating, and gives the progress an exact total.
        forEach(source, withLogs, _ -> (key, value) -> total += key.length + value.length);
        forEach(
                source,
                withLogs,
                kind ->
                        (key, value) -> {
                            batch.put(kind, key, value);
                            copied += key.length + value.length;
                            if (commitIfFull()) {
                                progress.accept(
                                        "%d of %d MiB".formatted(copied >> 20, total >> 20));
                            }
                        });
        commit();
        LOG.info("Copied a store into its Raft group: {} bytes", copied);
    }

    private static void forEach(
            Store store, boolean withLogs, Function<Store.Kind, Store.Visitor> visitors) {
        for (Store.Kind kind : Store.Kind.values()) {
            if (!withLogs && kind == Store.Kind.LOG) {
                forEachPage(store, visitors.apply(kind));
            } else if (withLogs || kind != Store.Kind.CURSOR) {
                store.forEach(kind, visitors.apply(kind));
            }
        }
    }

    private static void forEachPage(Store store, Store.Visitor visitor) {
        byte[] from = {};
        while (true) {
            List<Store.Entry> entries = read(store, Store.Kind.LOG, from, FIRST_LOG, PAGE_ENTRIES);
            if (entries.isEmpty()) {
                return;
            }
            entries.forEach(entry -> visitor.entry(entry.key(), entry.value()));
            byte[] last = entries.getLast().key();
            from = Arrays.copyOf(last, last.length + 1);
        }
    }

    private boolean commitIfFull() {
        boolean full = batch.size() >= BATCH_BYTES;
        if (full) {
            commit();
        }
        return full;
    }

    private void commit() {
        try {
            Blocking.write(target, batch);
        } catch (IOException e) {
            throw new StoreException(
                    "cannot copy the store into its Raft group: " + e.getMessage(), e);
        }
        batch.clear();
    }
}
