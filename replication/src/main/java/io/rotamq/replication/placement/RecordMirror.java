package io.rotamq.replication.placement;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Versioned records in etcd, with a copy on the local disk. Records are never deleted, and one that
 * etcd has lost or rolled back is written again: a forgotten group would be bootstrapped a second
 * time. Used by one thread, which never waits for etcd.
 *
 * <p>An empty etcd is filled in three steps: a leased claim that names the cluster, the records,
 * and last the cluster's identity. So no node acts on some of the records, or mixes two clusters'.
 */
final class RecordMirror {
    private static final String CLUSTER = ClusterIdentity.KEY;
    private static final String CLAIM = "claim";

    private final Registry registry;
    private final Path file;
    private final Runnable wake;
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
    private final Set<String> writing = ConcurrentHashMap.newKeySet();
    private final Map<String, String> known;
    private final RecordSet backup;
    private final Map<String, Registry.Entry> remote = new HashMap<>();
    private boolean current;
    private boolean unsaved;

    /** A node restored from a {@code backup} joins no cluster that the backup supersedes. */
    RecordMirror(Registry registry, Path file, RecordSet backup, Runnable wake) throws IOException {
        this.registry = registry;
        this.file = file;
        this.wake = wake;
        this.backup = backup;
        known = new TreeMap<>(RecordSet.read(file).values());
        registry.watch(new Changes());
    }

    /** Takes in etcd's changes; true if there were any. */
    boolean refresh() throws IOException {
        boolean changed = unsaved;
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            event.run();
            changed = true;
        }
        if (changed && isOwnOrJoinable()) {
            remote.values().forEach(this::merge);
        }
        if (unsaved) {
            DurableFiles.write(file, local().text());
            unsaved = false;
        }
        if (current && known.containsKey(CLUSTER) && !isForeign()) {
            publish(local());
        }
        return changed;
    }

    private void merge(Registry.Entry entry) {
        if (!entry.value().equals(known.get(entry.key()))
                && RecordSet.versionOf(entry.value()) >= Math.max(1, version(entry.key()))) {
            known.put(entry.key(), entry.value());
            unsaved = true;
        }
    }

    private boolean isOwnOrJoinable() {
        return (remote.containsKey(CLUSTER)
                        || (known.containsKey(CLUSTER) && remote.containsKey(CLAIM)))
                && !isForeign();
    }

    /** Takes the next step towards an etcd that holds these records, unless it is another's. */
    void publish(RecordSet records) {
        String identity = records.values().getOrDefault(CLUSTER, "");
        if (remoteIdentity().isEmpty()) {
            // Without a version, so that the claim is not copied to disks.
            compareAndSet(CLAIM, records.identity().fields().toString(), true);
        } else if (remoteIdentity().equals(records.identity().id())) {
            List<Map.Entry<String, String>> missing =
                    records.values().entrySet().stream()
                            .filter(record ->
                                    !record.getKey().equals(CLUSTER)
                                            && !record.getValue()
                                                    .equals(remoteValue(record.getKey())))
                            .toList();
            for (Map.Entry<String, String> record : missing) {
                // This copy may be older than the group's first use.
                String value = GroupRecord.withoutUnusedMark(record.getValue());
                compareAndSet(record.getKey(), value, false);
            }
            if (missing.isEmpty() && !remote.containsKey(CLUSTER)) {
                compareAndSet(CLUSTER, identity, false);
            }
        }
    }

    /** The id of the cluster that etcd holds or is being filled with; empty if there is none. */
    String remoteIdentity() {
        return ClusterIdentity.parse(remoteValue(remote.containsKey(CLUSTER) ? CLUSTER : CLAIM))
                .id();
    }

    /** Whether etcd describes another cluster than the local disk does. */
    boolean isForeign() {
        if (!known.containsKey(CLUSTER)) {
            return backupSupersedesRemote();
        }
        return isSuperseded()
                || !(remoteIdentity().isEmpty()
                        || remoteIdentity().equals(local().identity().id()));
    }

    /** Whether nodes of an older cluster have told the local disk's to give way. */
    boolean isSuperseded() {
        return known.containsKey(CLUSTER)
                && local().identity().id().equals(remoteValue(ClusterIdentity.SUPERSEDED_KEY));
    }

    /** Whether the cluster in etcd must give way to the one on the local disk or in its backup. */
    boolean supersedesRemote() {
        return !isSuperseded()
                && (known.containsKey(CLUSTER)
                        ? local().supersedes(remote())
                        : backupSupersedesRemote());
    }

    private boolean backupSupersedesRemote() {
        return backup.supersedes(remote()) || recoversRemote();
    }

    /** Whether this node's backup is its part in a recovery of the cluster in etcd. */
    boolean recoversRemote() {
        return backup.values().containsKey(ClusterIdentity.RECOVERED_KEY)
                && backup.identity().id().equals(remote().identity().id());
    }

    boolean hasAnswered() {
        return current;
    }

    boolean isCurrent() {
        return current && remote.containsKey(CLUSTER) && !isForeign();
    }

    RecordSet local() {
        return new RecordSet(Collections.unmodifiableMap(known));
    }

    RecordSet remote() {
        return new RecordSet(
                remote.values().stream()
                        .collect(Collectors.toMap(Registry.Entry::key, Registry.Entry::value)));
    }

    long version(String key) {
        return RecordSet.versionOf(known.getOrDefault(key, ""));
    }

    /** What etcd holds; empty if nothing. */
    String remoteValue(String key) {
        Registry.Entry entry = remote.get(key);
        return entry == null ? "" : entry.value();
    }

    /** Tries to replace the version that the last refresh showed; a later one shows the outcome. */
    void update(String key, RecordFields value) {
        if (isCurrent()) {
            compareAndSet(key, value.with(RecordSet.VERSION, version(key) + 1).toString(), false);
        }
    }

    /** As {@link #update} for a value that ends with this node's lease and is not mirrored. */
    void lease(String key, String value) {
        if (current && !value.equals(remoteValue(key))) {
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
            post(() -> {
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
