package io.rotamq.server.backup;

import io.rotamq.core.port.StoreException;
import io.rotamq.server.backup.Protocol.StoreState;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.storage.integrity.WriteGate;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** This node's stores in one attempt at a backup: paused, then copied, then read. Thread-safe. */
final class Snapshot implements AutoCloseable {
    /** Below the time after which a node repeats a delivery that another has not confirmed. */
    static final Duration PAUSE_LIMIT = Duration.ofSeconds(1);

    /** For a replica to catch up, and to flush its write buffers. */
    static final Duration COPY_LIMIT = Duration.ofSeconds(30);

    /** Deliveries share the link, and wait behind one chunk at most. */
    private static final int CHUNK_BYTES = 512 << 10;

    private final List<Paused> stores = new ArrayList<>();
    private final Path directory;
    private final AtomicBoolean used = new AtomicBoolean();
    private volatile Map<String, Map<String, Long>> files = Map.of();

    private record Paused(LocalStore store, WriteGate.Pause pause, StoreState state) {}

    /** Pauses all stores, or throws {@link StoreException} and pauses none. */
    Snapshot(List<LocalStore> all, Path directory) {
        this.directory = directory;
        try {
            for (LocalStore store : all) {
                WriteGate.Pause pause = store.gate().pause(PAUSE_LIMIT);
                stores.add(new Paused(store, pause, store.state()));
            }
        } catch (StoreException e) {
            close();
            throw e;
        }
    }

    List<StoreState> states() {
        return stores.stream().map(Paused::state).toList();
    }

    /** Resumes each store as early as it can. Returns the sizes of the copies' files. */
    Map<String, Map<String, Long>> copy(Map<String, Long> positions) throws IOException {
        List<CompletableFuture<?>> copies = new ArrayList<>();
        try {
            stores.forEach(Snapshot::requireUnchanged);
            for (Paused each : stores) {
                Long position = positions.get(each.state().name());
                if (position == null || isOutdatedReplica(each.state())) {
                    each.pause().close();
                } else {
                    copies.add(
                            CompletableFuture.runAsync(
                                    () -> copy(each, position),
                                    Thread.ofPlatform().name("rotamq-backup").daemon()::start));
                }
            }
            CompletableFuture.allOf(copies.toArray(CompletableFuture<?>[]::new)).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StoreException cause ? cause : e;
        } finally {
            close();
        }
        Map<String, Map<String, Long>> sizes = new TreeMap<>();
        for (String store : positions.keySet()) {
            sizes.put(store, sizes(directory.resolve(store)));
        }
        files = sizes;
        return sizes;
    }

    /** This node's own store may still have the Raft group in which it was once replicated. */
    private boolean isOutdatedReplica(StoreState store) {
        return store.isReplicated()
                && states().stream()
                        .anyMatch(each -> !each.isReplicated() && each.name().equals(store.name()));
    }

    /** A new leader might be a node that is not paused. */
    private static void requireUnchanged(Paused paused) {
        requireInTime(paused.pause().isInForce());
        if (paused.store().state().term() != paused.state().term()) {
            throw new StoreException(paused.state().name() + " is electing a leader");
        }
    }

    private void copy(Paused paused, long position) {
        try (WriteGate.Pause pause = paused.pause()) {
            requireInTime(pause.extend(position, COPY_LIMIT));
            paused.store().copy(position, directory.resolve(paused.state().name()));
            requireInTime(pause.isInForce());
        }
    }

    private static void requireInTime(boolean paused) {
        if (!paused) {
            throw new StoreException("its stores could not stay paused for long enough");
        }
    }

    private static Map<String, Long> sizes(Path copy) throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        for (Path file : DurableFiles.walk(copy)) {
            if (Files.isRegularFile(file)) {
                sizes.put(copy.relativize(file).toString(), Files.size(file));
            }
        }
        return sizes;
    }

    byte[] read(String store, String file, long offset) throws IOException {
        if (!files.getOrDefault(store, Map.of()).containsKey(file)) {
            throw new StoreException("its copy of " + store + " has no file " + file);
        }
        try (InputStream in = Files.newInputStream(directory.resolve(store).resolve(file))) {
            in.skipNBytes(offset);
            return in.readNBytes(CHUNK_BYTES);
        }
    }

    void markUsed() {
        used.set(true);
    }

    /** Whether it was used since the last call. */
    boolean clearUsed() {
        return used.getAndSet(false);
    }

    /** Resumes the stores. */
    @Override
    public void close() {
        stores.forEach(each -> each.pause().close());
    }
}
