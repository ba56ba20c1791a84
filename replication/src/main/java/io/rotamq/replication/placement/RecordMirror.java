package io.rotamq.replication.placement;

import io.rotamq.core.registry.RecordFields;
import io.rotamq.core.registry.Registry;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Versioned records in etcd, with a copy on the local disk. Records are never deleted, and one that
 * etcd has lost or rolled back is written again: a forgotten group would be bootstrapped a second
 * time. Used by one thread, which never waits for etcd.
 */
final class RecordMirror {
    private static final String CLUSTER = "cluster";
    private static final String VERSION = "version";

    private final Registry registry;
    private final Path file;
    private final Runnable wake;
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
    private final Set<String> writing = ConcurrentHashMap.newKeySet();
    private final Map<String, String> known;
    private final Map<String, Registry.Entry> remote = new HashMap<>();
    private boolean current;
    private boolean unsaved;

    RecordMirror(Registry registry, Path file, Runnable wake) throws IOException {
        this.registry = registry;
        this.file = file;
        this.wake = wake;
        known = load(file);
        registry.watch(new Changes());
    }

    static Map<String, String> load(Path file) throws IOException {
        Map<String, String> known = new TreeMap<>();
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                String[] parts = line.split(" ", 2);
                if (parts.length < 2 || versionOf(parts[1]) == 0) {
                    throw new IOException(file + " is damaged");
                }
                known.put(parts[0], parts[1]);
            }
        }
        return known;
    }

    /** Takes in etcd's changes; true if there were any. */
    boolean refresh() throws IOException {
        boolean changed = unsaved;
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            event.run();
            changed = true;
        }
        if (changed && !isForeign()) {
            remote.values().forEach(this::merge);
        }
        if (unsaved) {
            DurableFiles.write(
                    file,
                    known.entrySet().stream()
                            .map(record -> record.getKey() + " " + record.getValue() + "\n")
                            .collect(Collectors.joining()));
            unsaved = false;
        }
        if (current && !isForeign()) {
            repair();
        }
        return changed;
    }

    private void merge(Registry.Entry entry) {
        if (!entry.value().equals(known.get(entry.key()))
                && versionOf(entry.value()) >= Math.max(1, version(entry.key()))) {
            known.put(entry.key(), entry.value());
            unsaved = true;
        }
    }

    private void repair() {
        known.forEach(
                (key, value) -> {
                    if (!value.equals(remoteValue(key))) {
                        compareAndSet(key, value, false);
                    }
                });
        if (!known.containsKey(CLUSTER)) {
            compareAndSet(
                    CLUSTER,
                    new RecordFields()
                            .with("id", UUID.randomUUID().toString())
                            .with(VERSION, 1)
                            .toString(),
                    false);
        }
    }

    /** Whether etcd describes another cluster than the local disk does. */
    boolean isForeign() {
        String local = known.get(CLUSTER);
        return local != null && remote.containsKey(CLUSTER) && !local.equals(remoteValue(CLUSTER));
    }

    boolean isCurrent() {
        return current && remote.containsKey(CLUSTER) && !isForeign();
    }

    Map<String, String> records() {
        return Collections.unmodifiableMap(known);
    }

    long version(String key) {
        return versionOf(known.getOrDefault(key, ""));
    }

    private static long versionOf(String value) {
        return RecordFields.parse(value).number(VERSION, 0);
    }

    /** What etcd holds; empty if nothing. */
    String remoteValue(String key) {
        Registry.Entry entry = remote.get(key);
        return entry == null ? "" : entry.value();
    }

    /** Tries to replace the version that the last refresh showed; a later one shows the outcome. */
    void update(String key, RecordFields value) {
        if (isCurrent()) {
            compareAndSet(key, value.with(VERSION, version(key) + 1).toString(), false);
        }
    }

    /** As {@link #update} for a value that ends with this node's lease and is not mirrored. */
    void lease(String key, String value) {
        if (isCurrent()) {
            compareAndSet(key, value, true);
        }
    }

    private void compareAndSet(String key, String value, boolean leased) {
        if (!writing.add(key)) {
            return;
        }
        Registry.Entry present = remote.get(key);
        registry.write(
                new Registry.Write(
                        key, value, present == null ? Registry.ABSENT : present.revision(), leased),
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {
                        writing.remove(key);
                    }

                    @Override
                    public void conflicted(Registry.@Nullable Entry other) {
                        writing.remove(key);
                    }

                    @Override
                    public void failed(String reason) {
                        writing.remove(key);
                    }
                });
    }

    private final class Changes implements Registry.Watcher {
        @Override
        public void snapshot(List<Registry.Entry> entries, long revision) {
            post(
                    () -> {
                        remote.clear();
                        entries.forEach(entry -> remote.put(entry.key(), entry));
                        current = true;
                    });
        }

        @Override
        public void changed(List<Registry.Change> changes, long revision) {
            post(() -> changes.forEach(this::apply));
        }

        private void apply(Registry.Change change) {
            switch (change) {
                case Registry.Change.Written(Registry.Entry entry) ->
                        remote.put(entry.key(), entry);
                case Registry.Change.Removed(String key) -> remote.remove(key);
            }
        }

        @Override
        public void outdated(String reason) {
            post(() -> current = false);
        }

        @Override
        public void leaseLost() {
            // The watch reports the removal of the leased key.
        }

        private void post(Runnable event) {
            events.add(event);
            wake.run();
        }
    }
}
