package io.rotamq.replication;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.replication.raft.GroupWriter;
import io.rotamq.replication.raft.StorePhase;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.cold.Blocking;
import io.rotamq.storage.layout.RestoreMark;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the content of a replicated store, through its log. Blocks the calling thread. */
final class Seeding {
    private static final Logger LOG = LoggerFactory.getLogger(Seeding.class);
    private static final int BATCH_BYTES = 1 << 20;

    private final Store target;
    private final Batch batch = new Batch();
    private final Interval progress = new Interval(Duration.ofSeconds(5));
    private long bytes;

    private Seeding(Store target) {
        this.target = target;
    }

    static boolean isEmpty(Store store) {
        return Stream.of(Store.Kind.values()).allMatch(kind -> isEmpty(store, kind));
    }

    static boolean isEmpty(Store store, Store.Kind kind) {
        CompletableFuture<Boolean> empty = new CompletableFuture<>();
        store.read(
                kind,
                new byte[0],
                null,
                1,
                new Store.Reading() {
                    @Override
                    public void read(List<Store.Entry> entries, boolean more) {
                        empty.complete(entries.isEmpty());
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        empty.complete(false);
                    }
                });
        return empty.join();
    }

    /** Copies the seed, or only clears the store if there is none, and marks it active. */
    static void run(StorageSettings seed, GroupWriter writer) {
        Seeding seeding = new Seeding(writer.store());
        seeding.clear();
        if (Files.exists(seed.directory())) {
            try (RocksDbStore source = RocksDbStore.open(seed)) {
                seeding.copy(source);
            }
            LOG.info("Copied {} into its Raft group: {} bytes", seed.directory(), seeding.bytes);
        }
        writer.setPhase(StorePhase.ACTIVE);
    }

    /** Starts a store empty in place of one whose content is lost, and marks it active. */
    static void replaceLost(GroupWriter writer) {
        try {
            Blocking.write(writer.store(), RestoreMark.renew());
        } catch (IOException e) {
            throw new StoreException("cannot write to its Raft group: " + e.getMessage(), e);
        }
        writer.setPhase(StorePhase.ACTIVE);
    }

    private void clear() {
        for (Store.Kind kind : Store.Kind.values()) {
            target.forEach(
                    kind,
                    (key, value) -> {
                        batch.delete(kind, key);
                        commitIfFull();
                    });
        }
        commit();
    }

    private void copy(Store source) {
        for (Store.Kind kind : Store.Kind.values()) {
            source.forEach(
                    kind,
                    (key, value) -> {
                        batch.put(kind, key, value);
                        commitIfFull();
                    });
        }
        commit();
    }

    private void commitIfFull() {
        if (batch.size() >= BATCH_BYTES) {
            commit();
        }
    }

    private void commit() {
        CompletableFuture<Optional<Store.Failure>> outcome = new CompletableFuture<>();
        bytes += batch.size();
        target.write(
                batch,
                new Store.Commit() {
                    @Override
                    public void committed() {
                        outcome.complete(Optional.empty());
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        outcome.complete(Optional.of(failure));
                    }
                });
        Optional<Store.Failure> failure = outcome.join();
        if (failure.isPresent()) {
            throw new StoreException(
                    "cannot copy the store into its Raft group: " + failure.get().message());
        }
        batch.clear();
        if (progress.tryRestart()) {
            LOG.info("Copying a store into its Raft group: {} MiB so far", bytes >> 20);
        }
    }
}
