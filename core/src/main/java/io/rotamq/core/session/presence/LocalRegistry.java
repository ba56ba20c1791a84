package io.rotamq.core.session.presence;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The registry of a standalone node: entries in its store, or only in memory without one. */
final class LocalRegistry implements Registry {

    private static final String PREFIX = "registry/";
    private static final String REVISION = "registry-revision";

    private final @Nullable Store store;
    private final Map<String, Entry> entries = new HashMap<>();
    private long revision;
    private @Nullable Watcher watcher;

    /** Reads the store, so no shard calls it. */
    LocalRegistry(@Nullable Store store) {
        this.store = store;
        if (store != null) {
            store.forEach(Store.Kind.META, (key, value) -> restore(new String(key, UTF_8), value));
        }
    }

    private void restore(String key, byte[] value) {
        if (key.equals(REVISION)) {
            revision = Long.parseLong(new String(value, UTF_8));
        } else if (key.startsWith(PREFIX)) {
            String[] parts = new String(value, UTF_8).split(" ", 3);
            String name = key.substring(PREFIX.length());
            entries.put(
                    name,
                    new Entry(name, parts[2], Long.parseLong(parts[0]), Long.parseLong(parts[1])));
        }
    }

    @Override
    public synchronized void write(Write write, Answer answer) {
        String key = write.key();
        Entry before = entries.get(key);
        if (write.expected() != ANY
                && write.expected() != (before == null ? ABSENT : before.revision())) {
            answer.conflicted(before);
            return;
        }
        long made = ++revision;
        byte[] stored = (PREFIX + key).getBytes(UTF_8);
        Batch batch =
                new Batch()
                        .put(
                                Store.Kind.META,
                                REVISION.getBytes(UTF_8),
                                Long.toString(made).getBytes(UTF_8));
        Change change = new Change.Removed(key);
        if (write.value() == null) {
            entries.remove(key);
            batch.delete(Store.Kind.META).bytes(stored).end();
        } else {
            Entry entry =
                    new Entry(key, write.value(), before == null ? made : before.created(), made);
            entries.put(key, entry);
            batch.put(
                    Store.Kind.META,
                    stored,
                    (entry.created() + " " + made + " " + entry.value()).getBytes(UTF_8));
            change = new Change.Written(entry);
        }
        if (watcher != null) {
            watcher.changed(List.of(change), made);
        }
        if (store == null) {
            answer.written(made);
        } else {
            store.write(
                    batch.essential(),
                    new Store.Commit() {
                        @Override
                        public void committed() {
                            answer.written(made);
                        }

                        @Override
                        public void failed(Store.Failure failure) {
                            answer.failed(failure.message());
                        }
                    });
        }
    }

    @Override
    public synchronized void read(String key, Reading reading) {
        reading.found(entries.get(key));
    }

    @Override
    public synchronized void watch(Watcher next) {
        watcher = next;
        next.snapshot(List.copyOf(entries.values()), revision);
    }

    @Override
    public State state() {
        return new State.Serving();
    }
}
