package io.rotamq.server.backup;

import io.rotamq.core.port.StoreException;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.backup.Protocol.Attempt;
import io.rotamq.server.backup.Protocol.Chunk;
import io.rotamq.server.backup.Protocol.Copied;
import io.rotamq.server.backup.Protocol.Copy;
import io.rotamq.server.backup.Protocol.Done;
import io.rotamq.server.backup.Protocol.Prepare;
import io.rotamq.server.backup.Protocol.Read;
import io.rotamq.server.backup.Protocol.Report;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's part in the backups that any node takes. Thread-safe. */
final class Participant {
    private static final Logger LOG = LoggerFactory.getLogger(Participant.class);

    /** The copies of a node that has died while it took a backup are deleted after this time. */
    private static final Duration IDLE = Duration.ofMinutes(5);

    private final Supplier<List<LocalStore>> stores;
    private final Path staging;
    private final Map<Long, Snapshot> snapshots = new ConcurrentHashMap<>();

    /**
     * @param staging on the file system of the stores, so that a copy consists of hard links
     */
    Participant(Supplier<List<LocalStore>> stores, Path staging) {
        this.stores = stores;
        this.staging = staging;
        delete(staging);
    }

    /** Lets the asking node see whether a pause would be of use. */
    Report survey() {
        return new Report(stores.get().stream().map(LocalStore::state).toList(), "");
    }

    Done prepare(Prepare request) {
        try {
            stores.get().stream()
                    .filter(store -> request.stores().contains(store.state().name()))
                    .forEach(LocalStore::flush);
            return new Done("");
        } catch (StoreException e) {
            return new Done(FileErrors.describe(e));
        }
    }

    Report pause(Attempt attempt) {
        try {
            Snapshot snapshot = new Snapshot(stores.get(), directory(attempt.id()));
            snapshots.put(attempt.id(), snapshot);
            endWhenIdle(attempt);
            return new Report(snapshot.states(), "");
        } catch (StoreException e) {
            return new Report(List.of(), FileErrors.describe(e));
        }
    }

    private void endWhenIdle(Attempt attempt) {
        CompletableFuture.delayedExecutor(IDLE.toSeconds(), TimeUnit.SECONDS)
                .execute(() -> {
                    Snapshot snapshot = snapshots.get(attempt.id());
                    if (snapshot != null && snapshot.clearUsed()) {
                        endWhenIdle(attempt);
                    } else {
                        end(attempt);
                    }
                });
    }

    Copied copy(Copy request) {
        try {
            return new Copied(find(request.id()).copy(request.positions()), "");
        } catch (IOException | StoreException e) {
            return new Copied(Map.of(), FileErrors.describe(e));
        }
    }

    Chunk read(Read request) {
        try {
            return new Chunk(
                    find(request.id()).read(request.store(), request.file(), request.offset()), "");
        } catch (IOException | StoreException e) {
            return new Chunk(new byte[0], FileErrors.describe(e));
        }
    }

    /** Keeps the copies of an attempt while other nodes' are being fetched. */
    Done keep(Attempt attempt) {
        Snapshot snapshot = snapshots.get(attempt.id());
        if (snapshot != null) {
            snapshot.markUsed();
        }
        return new Done("");
    }

    Done end(Attempt attempt) {
        Snapshot snapshot = snapshots.remove(attempt.id());
        if (snapshot != null) {
            snapshot.close();
            delete(directory(attempt.id()));
        }
        return new Done("");
    }

    /** Where the copies of an attempt are, each under the name of its store. */
    Path directory(long attempt) {
        return staging.resolve(Long.toHexString(attempt));
    }

    private Snapshot find(long attempt) {
        Snapshot snapshot = snapshots.get(attempt);
        if (snapshot == null) {
            throw new StoreException("it has restarted, or has given up waiting");
        }
        return snapshot;
    }

    private static void delete(Path copies) {
        try {
            DurableFiles.delete(copies);
        } catch (IOException e) {
            LOG.warn("Cannot delete {}: {}", copies, FileErrors.cause(e));
        }
    }

    void close() {
        snapshots.keySet().forEach(id -> end(new Attempt(id)));
    }
}
