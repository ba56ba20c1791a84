package io.rotamq.core.cluster;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Change;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.Registry.Write;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link SimRegistry} of each node is a view of, and what becomes of their requests: in
 * steps, each chosen by a generator among those that are possible, so that a run is repeated by its
 * seed. Time passes only by {@link #advance}. One thread.
 *
 * <p>It is as kind as etcd and no kinder. Requests for one key of one node are done in order,
 * others in any; so do answers come. Some are done together, at one revision. What was answered as
 * failed may yet be done, though never after a later write of that node to that key. Changes come
 * in order, each node at its own pace. Whoever cannot be reached for {@link #PATIENCE} is told a
 * snapshot afterwards; after {@link #LEASE} it has lost its lease.
 */
public final class SimRegistries {
    /** Milliseconds. */
    public static final long LEASE = 3000;

    /** Milliseconds without an answer after which a node says that the registry is unreachable. */
    public static final long PATIENCE = 1500;

    /** Milliseconds after which a write or reading has failed. */
    public static final long TIMEOUT = 2000;

    private record Stored(Entry entry, long lease) {}

    /** Writes that are done at one revision. */
    private static final int MOST_TOGETHER = 8;

    final Random random;
    private final Map<String, Stored> stored = new TreeMap<>();
    private final Map<Long, Long> leases = new TreeMap<>();
    private final List<SimRegistry> nodes = new ArrayList<>();
    private long revision = 1;
    private long leasesGranted;
    private boolean serving = true;
    private long now;
    private long writes;
    private Consumer<Change> observer = _ -> {};

    public SimRegistries(long seed) {
        random = new Random(seed);
    }

    /** One more process; it is told nothing before {@link Registry#watch}. */
    public SimRegistry join(String node) {
        SimRegistry joined = new SimRegistry(this, node);
        nodes.add(joined);
        return joined;
    }

    /** Does one thing that can be done now; false if there is none. */
    public boolean step() {
        nodes.removeIf(SimRegistry::isGone);
        List<Runnable> possible = new ArrayList<>();
        nodes.forEach(node -> node.addPossible(possible));
        if (possible.isEmpty()) {
            return false;
        }
        possible.get(random.nextInt(possible.size())).run();
        return true;
    }

    /** Lets milliseconds pass: leases are kept or end, who waits loses patience. */
    public void advance(long millis) {
        now += millis;
        for (SimRegistry node : nodes) {
            if (node.isInTouch() && leases.containsKey(node.lease())) {
                leases.put(node.lease(), now + LEASE);
            }
        }
        if (serving) {
            for (long lease : List.copyOf(leases.keySet())) {
                if (leases.getOrDefault(lease, now) < now) {
                    revoke(lease);
                }
            }
        }
        List.copyOf(nodes).forEach(SimRegistry::timePassed);
    }

    /** Nothing is agreed upon from now on; no lease ends meanwhile. */
    public void halt() {
        serving = false;
    }

    /** Again as before {@link #halt}. */
    public void resume() {
        serving = true;
        leases.replaceAll((_, _) -> now + LEASE);
    }

    /** All is lost, and it begins again as if it were new. */
    public void wipe() {
        stored.clear();
        leases.clear();
        revision = 1;
        nodes.forEach(SimRegistry::disconnect);
    }

    /** Takes a backup, and returns the action that puts the registry back to it. */
    public Runnable backUp() {
        Map<String, Stored> copy = new TreeMap<>(stored);
        copy.values().removeIf(each -> each.lease() != 0);
        long at = revision;
        return () -> {
            wipe();
            stored.putAll(copy);
            revision = at;
        };
    }

    /** Who sees each change at the moment when it is made. */
    public void observe(Consumer<Change> sink) {
        observer = observer.andThen(sink);
    }

    public boolean isServing() {
        return serving;
    }

    /** All there is, for a test to look at. */
    public Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        stored.forEach((key, each) -> values.put(key, each.entry().value()));
        return values;
    }

    /** The value of one key; null for none. */
    public @Nullable String value(String key) {
        Entry there = entry(key);
        return there == null ? null : there.value();
    }

    /** Writes done so far, those included that changed nothing. */
    public long writes() {
        return writes;
    }

    long now() {
        return now;
    }

    long revision() {
        return revision;
    }

    List<Entry> entries() {
        return stored.values().stream().map(Stored::entry).toList();
    }

    @Nullable Entry entry(String key) {
        Stored there = stored.get(key);
        return there == null ? null : there.entry();
    }

    long grant() {
        leases.put(++leasesGranted, now + LEASE);
        return leasesGranted;
    }

    boolean isAlive(long lease) {
        return leases.containsKey(lease);
    }

    void revoke(long lease) {
        leases.remove(lease);
        List<Change> changes = new ArrayList<>();
        for (Iterator<Stored> all = stored.values().iterator(); all.hasNext(); ) {
            Stored each = all.next();
            if (each.lease() == lease) {
                all.remove();
                changes.add(new Change.Removed(each.entry().key()));
            }
        }
        announce(changes);
    }

    int together() {
        return 1 + random.nextInt(MOST_TOGETHER);
    }

    /** Does writes of different keys at one revision; what became of each, in their order. */
    List<Result> apply(List<Write> together, long lease) {
        Map<String, Change> changes = new TreeMap<>();
        List<Result> results = new ArrayList<>();
        for (Write write : together) {
            writes++;
            results.add(apply(write, write.leased() ? lease : 0, changes));
        }
        announce(List.copyOf(changes.values()));
        return results;
    }

    /** What became of a write. */
    record Result(Kind kind, long revision, @Nullable Entry present) {
        /** Of results. */
        enum Kind {
            WRITTEN,
            CONFLICTED,
            NO_LEASE
        }
    }

    private Result apply(Write write, long lease, Map<String, Change> changes) {
        Entry there = entry(write.key());
        long known = there == null ? Registry.ABSENT : there.revision();
        if (write.expected() != Registry.ANY && write.expected() != known) {
            return new Result(Result.Kind.CONFLICTED, 0, there);
        }
        if (write.leased() && !isAlive(lease)) {
            return new Result(Result.Kind.NO_LEASE, 0, null);
        }
        long next = revision + 1;
        if (write.value() != null) {
            long created = there == null ? next : there.created();
            Entry entry = new Entry(write.key(), write.value(), created, next);
            stored.put(write.key(), new Stored(entry, lease));
            changes.put(write.key(), new Change.Written(entry));
        } else if (there != null) {
            stored.remove(write.key());
            changes.put(write.key(), new Change.Removed(write.key()));
        } else {
            return new Result(Result.Kind.WRITTEN, revision, null);
        }
        return new Result(Result.Kind.WRITTEN, next, null);
    }

    private void announce(List<Change> changes) {
        if (!changes.isEmpty()) {
            revision++;
            long at = revision;
            changes.forEach(observer);
            nodes.forEach(node -> node.hear(changes, at));
        }
    }
}
