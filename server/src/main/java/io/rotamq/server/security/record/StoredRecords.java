package io.rotamq.server.security.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.cold.Blocking;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the access records in the node's store, and so in its replicas and backups. Changes are
 * written on a thread of its own, because the store may make a writer wait. Thread-safe.
 */
public final class StoredRecords implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoredRecords.class);
    private static final byte[] PREFIX = "access/".getBytes(UTF_8);
    private static final int BATCH_BYTES = 1 << 20;

    private final AccessRecords records;
    private final Store store;
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("rotamq-access-store").daemon().factory());

    /** By key; guarded by this. */
    private Map<String, AccessRecord> unsaved = new HashMap<>();

    /** Confined to the writer. */
    private @Nullable String lastError;

    /**
     * Merges the stored records, and from then on stores every change.
     *
     * @throws StoreException if a record cannot be read, since it may be one that denies
     */
    StoredRecords(AccessRecords records, Store store) {
        this.records = records;
        this.store = store;
        List<AccessRecord> stored = read(visitor -> store.forEach(Store.Kind.META, visitor));
        records.merge(stored);
        records.listen((changed, _) -> changed(changed));
        changed(stored.stream().filter(record -> records.current(record) == null).toList());
    }

    /** The records among the entries of the kind META. */
    public static List<AccessRecord> read(Consumer<Store.Visitor> entries) {
        List<AccessRecord> stored = new ArrayList<>();
        entries.accept((key, value) -> {
            if (Arrays.mismatch(key, PREFIX) == PREFIX.length) {
                stored.add(read(key, value));
            }
        });
        return stored;
    }

    private static AccessRecord read(byte[] key, byte[] value) {
        String name = new String(key, PREFIX.length, key.length - PREFIX.length, UTF_8);
        AccessRecord record = AccessRecord.parse(name, new String(value, UTF_8));
        if (record == null) {
            throw new StoreException(
                    "the access record "
                            + name
                            + " cannot be read: use a newer RotaMQ, or restore a backup");
        }
        return record;
    }

    private void changed(List<AccessRecord> changed) {
        mark(changed);
        var _ = save();
    }

    private synchronized void mark(List<AccessRecord> changed) {
        changed.forEach(record -> unsaved.put(record.key(), record));
    }

    private synchronized List<AccessRecord> takeUnsaved() {
        List<AccessRecord> taken = List.copyOf(unsaved.values());
        unsaved = new HashMap<>();
        return taken;
    }

    /** Repeats a write that has failed. */
    synchronized void retry() {
        if (!unsaved.isEmpty()) {
            var _ = save();
        }
    }

    /** Completes once all earlier changes are committed, or with the cause of the failure. */
    CompletableFuture<Void> save() {
        CompletableFuture<Void> saved = new CompletableFuture<>();
        try {
            writer.execute(() -> write(saved));
        } catch (RejectedExecutionException e) {
            saved.completeExceptionally(new IOException("the broker is stopping", e));
        }
        return saved;
    }

    private void write(CompletableFuture<Void> saved) {
        List<AccessRecord> changed = takeUnsaved();
        try {
            write(changed);
            lastError = null;
            saved.complete(null);
        } catch (IOException | StoreException e) {
            mark(changed);
            String error = String.valueOf(e.getMessage());
            if (!error.equals(lastError)) {
                LOG.warn("Cannot store changes of users, rules, certificates or bans: {}", error);
            }
            lastError = error;
            saved.completeExceptionally(e);
        }
    }

    /** Essential, because a nearly full disk must not keep a removal from being stored. */
    private void write(List<AccessRecord> changed) throws IOException {
        Batch batch = new Batch();
        for (AccessRecord record : changed) {
            AccessRecord now = records.current(record);
            if (now == null) {
                batch.delete(Store.Kind.META).bytes(PREFIX).utf8(record.key()).end();
            } else {
                batch.put(Store.Kind.META).bytes(PREFIX).utf8(now.key());
                batch.value().utf8(now.text()).end();
            }
            if (batch.size() >= BATCH_BYTES) {
                Blocking.write(store, batch.essential());
                batch = new Batch();
            }
        }
        if (!batch.isEmpty()) {
            Blocking.write(store, batch.essential());
        }
    }

    /** Does not wait: a change is confirmed only once it is stored. */
    @Override
    public void close() {
        writer.shutdown();
    }
}
