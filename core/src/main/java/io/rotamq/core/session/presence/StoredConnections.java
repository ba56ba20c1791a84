package io.rotamq.core.session.presence;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.core.session.presence.PresenceRecord.Holder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A cluster node's copy of its presence records, and the highest number that it has seen. They
 * matter only if the registry loses data while the node is down, so nothing waits for these writes.
 * Any thread; guarded by the monitor.
 */
final class StoredConnections {
    private static final String PREFIX = "presence/";
    private static final String HIGHEST = "presence-highest";

    private final Store store;
    private final Registry registry;

    /** Those of earlier processes, until the registry has been asked about them. */
    private final List<PresenceRecord> leftOver = new ArrayList<>();

    /** Those that the registry has lost, and that are not being written back. */
    private final List<PresenceRecord> lost = new ArrayList<>();

    private long highest;

    /** Reads the store, so no shard calls it. */
    StoredConnections(Store store, Registry registry) {
        this.store = store;
        this.registry = registry;
        store.forEach(Store.Kind.META, (key, value) -> restore(new String(key, UTF_8), value));
    }

    private void restore(String key, byte[] value) {
        if (key.equals(HIGHEST)) {
            highest = Long.parseLong(new String(value, UTF_8));
        } else if (key.startsWith(PREFIX)) {
            String[] parts = new String(value, UTF_8).split("\n", 2);
            leftOver.add(PresenceRecord.parse(new Registry.Entry(parts[1], parts[0], 0, 0)));
        }
    }

    synchronized long highest() {
        return highest;
    }

    /** Stores the record of a connection, with its number. */
    synchronized void add(PresenceRecord record) {
        byte[] value = (record.encode() + "\n" + record.key()).getBytes(UTF_8);
        write(
                raise(new Batch(), record.number())
                        .put(Store.Kind.META, key(record.holder()), value));
    }

    void remove(Holder holder) {
        write(delete(new Batch(), holder));
    }

    /** Some node has given a connection this number. */
    synchronized void seen(long number) {
        if (number > highest) {
            write(raise(new Batch(), number));
        }
    }

    private Batch raise(Batch batch, long number) {
        highest = Math.max(highest, number);
        return batch.put(
                Store.Kind.META, HIGHEST.getBytes(UTF_8), Long.toString(highest).getBytes(UTF_8));
    }

    /** At a snapshot: the records that the registry has not lost are, or were, dealt with there. */
    synchronized void review(Predicate<PresenceRecord> isLost) {
        if (leftOver.isEmpty()) {
            return;
        }
        Batch batch = new Batch();
        for (PresenceRecord record : leftOver) {
            if (isLost.test(record)) {
                lost.add(record);
            } else {
                delete(batch, record.holder());
            }
        }
        leftOver.clear();
        if (batch.entries() > 0) {
            write(batch);
        }
    }

    /**
     * Writes lost records back, where they are found abandoned, unless their client has another.
     */
    synchronized void writeBack() {
        List<PresenceRecord> records = List.copyOf(lost);
        lost.clear();
        for (PresenceRecord record : records) {
            registry.write(
                    new Registry.Write(record.key(), record.encode(), Registry.ABSENT, false),
                    new WrittenBack(record));
        }
    }

    private synchronized void retry(PresenceRecord record) {
        lost.add(record);
    }

    private final class WrittenBack implements Registry.Answer {
        private final PresenceRecord record;

        WrittenBack(PresenceRecord record) {
            this.record = record;
        }

        @Override
        public void written(long revision) {
            remove(record.holder());
        }

        @Override
        public void conflicted(Registry.@Nullable Entry present) {
            remove(record.holder());
        }

        @Override
        public void failed(String reason) {
            retry(record);
        }
    }

    private static Batch delete(Batch batch, Holder holder) {
        batch.delete(Store.Kind.META, key(holder));
        return batch;
    }

    private static byte[] key(Holder holder) {
        return (PREFIX + holder.incarnation() + "/" + holder.serial()).getBytes(UTF_8);
    }

    private void write(Batch batch) {
        store.write(
                batch.essential(),
                new Store.Commit() {
                    @Override
                    public void committed() {}

                    @Override
                    public void failed(Store.Failure failure) {}
                });
    }
}
