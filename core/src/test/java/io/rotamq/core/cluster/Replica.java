package io.rotamq.core.cluster;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Change;
import io.rotamq.core.cluster.registry.Registry.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node knows that listens to a {@link Registry}, and whether it was told in the order that
 * is promised. Thread-safe: tests look while it is told.
 */
public final class Replica implements Registry.Watcher {
    private final Map<String, Entry> entries = new TreeMap<>();
    private final List<String> faults = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final List<String> outdated = new ArrayList<>();
    private long revision = -1;
    private int snapshots;
    private int leasesLost;
    private Runnable then = () -> {};

    /** From now on this is done at the end of each call. */
    public synchronized void afterEach(Runnable next) {
        then = next;
    }

    @Override
    public synchronized void snapshot(List<Entry> all, long at) {
        snapshots++;
        revision = at;
        entries.clear();
        for (Entry entry : all) {
            check(entries.put(entry.key(), entry) == null, "twice in a snapshot: " + entry);
            check(entry.revision() <= at, "newer than its snapshot of " + at + ": " + entry);
        }
        then.run();
    }

    @Override
    public synchronized void changed(List<Change> told, long at) {
        check(snapshots > 0, "changes before the first snapshot");
        check(at > revision, "revision " + at + " after " + revision);
        check(!told.isEmpty(), "no changes at " + at);
        revision = at;
        for (Change change : told) {
            changes.add(change);
            switch (change) {
                case Change.Written(Entry entry) -> {
                    check(entry.revision() == at, "at " + at + ": " + entry);
                    Entry before = entries.put(entry.key(), entry);
                    long created = before == null ? at : before.created();
                    check(entry.created() == created, "created at " + created + ": " + entry);
                }
                case Change.Removed(String key) ->
                        check(entries.remove(key) != null, "removed but unknown: " + key);
            }
        }
        then.run();
    }

    @Override
    public synchronized void outdated(String reason) {
        outdated.add(reason);
        then.run();
    }

    @Override
    public synchronized void leaseLost() {
        leasesLost++;
        then.run();
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            faults.add(otherwise);
        }
    }

    /** What was told against the order that is promised. */
    public synchronized List<String> faults() {
        return List.copyOf(faults);
    }

    public synchronized Map<String, Entry> entries() {
        return new TreeMap<>(entries);
    }

    /** Keys and values. */
    public synchronized Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        entries.forEach((key, entry) -> values.put(key, entry.value()));
        return values;
    }

    public synchronized List<Change> changes() {
        return List.copyOf(changes);
    }

    /** Reasons of {@link Registry.Watcher#outdated}. */
    public synchronized List<String> outdated() {
        return List.copyOf(outdated);
    }

    public synchronized long revision() {
        return revision;
    }

    public synchronized int snapshots() {
        return snapshots;
    }

    public synchronized int leasesLost() {
        return leasesLost;
    }
}
