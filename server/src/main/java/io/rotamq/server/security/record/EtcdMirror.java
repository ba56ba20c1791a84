package io.rotamq.server.security.record;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.RegistryKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors the access records in etcd, where a starting node finds them before it admits a client,
 * even if no other node runs. Each node merges what etcd has, and writes what etcd lacks or has in
 * an older version, so an etcd that was lost or restored brings no removed entry back.
 *
 * <p>Thread-safe. Its monitor is not held during a merge or a call of the registry.
 */
final class EtcdMirror implements Cluster.RecordListener {
    /** Few, because the logins of clients wait in the same queue. */
    private static final int MAX_IN_FLIGHT = 240;

    /** How long the node that made a change has for writing it, before the others do. */
    static final long GRACE_MILLIS = 10_000;

    private static final String PREFIX = RegistryKey.ACCESS_PREFIX;

    private final AccessRecords records;
    private final Registry registry;
    private final LongSupplier millis;

    // The records that etcd may lack, by key; guarded by this.
    private final Map<String, AccessRecord> due = new LinkedHashMap<>();
    private final Map<String, Deferred> deferred = new LinkedHashMap<>();
    private int inFlight;
    private boolean watching;

    private record Deferred(AccessRecord record, long until) {}

    EtcdMirror(AccessRecords records, Registry registry, LongSupplier millis) {
        this.records = records;
        this.registry = registry;
        this.millis = millis;
        records.listen((changed, _) -> defer(changed));
    }

    /** Parses only what differs, because the lease is not renewed while this runs. */
    @Override
    public void snapshot(List<Entry> entries, long revision) {
        Set<AccessRecord> mirrored =
                Collections.newSetFromMap(new IdentityHashMap<>(entries.size()));
        List<Entry> differing = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.key().startsWith(PREFIX)) {
                AccessRecord known = records.current(entry.key().substring(PREFIX.length()));
                if (known != null && known.text().equals(entry.value())) {
                    mirrored.add(known);
                } else {
                    differing.add(entry);
                }
            }
        }
        List<AccessRecord> found = parse(differing);
        take(found);
        for (AccessRecord record : found) {
            AccessRecord known = records.current(record);
            if (record.equals(known)) {
                mirrored.add(known);
            }
        }
        synchronized (this) {
            due.values().removeIf(record -> mirrored.contains(records.current(record)));
            deferred.values().removeIf(each -> mirrored.contains(records.current(each.record())));
            watching = true;
        }
        write(records.all().filter(record -> !mirrored.contains(record)).toList());
    }

    @Override
    public void changed(List<Registry.Change> changes, long revision) {
        List<Entry> written = new ArrayList<>(0);
        for (Registry.Change change : changes) {
            if (change instanceof Registry.Change.Written(Entry entry)) {
                if (entry.key().startsWith(PREFIX)) {
                    written.add(entry);
                }
            } else if (change.key().startsWith(PREFIX)) {
                AccessRecord lost = records.current(change.key().substring(PREFIX.length()));
                defer(lost == null ? List.of() : List.of(lost));
            }
        }
        if (!written.isEmpty()) {
            take(parse(written));
        }
    }

    private static List<AccessRecord> parse(List<Entry> entries) {
        return entries.stream().map(EtcdMirror::parse).filter(Objects::nonNull).toList();
    }

    private static @Nullable AccessRecord parse(Entry entry) {
        return AccessRecord.parse(entry.key().substring(PREFIX.length()), entry.value());
    }

    private void take(List<AccessRecord> found) {
        records.merge(found);
        synchronized (this) {
            for (AccessRecord record : found) {
                if (record.equals(records.current(record))) {
                    due.remove(record.key());
                    deferred.remove(record.key());
                } else {
                    due.put(record.key(), record);
                }
            }
        }
    }

    private synchronized void defer(List<AccessRecord> changed) {
        long until = millis.getAsLong() + GRACE_MILLIS;
        changed.forEach(record -> deferred.putIfAbsent(record.key(), new Deferred(record, until)));
    }

    /** Starts to write these at once. */
    void write(List<AccessRecord> changed) {
        synchronized (this) {
            for (AccessRecord record : changed) {
                deferred.remove(record.key());
                due.put(record.key(), record);
            }
        }
        send();
    }

    /** Writes what other nodes have not, and repeats the writes that failed. */
    void catchUp() {
        long now = millis.getAsLong();
        List<AccessRecord> overdue;
        synchronized (this) {
            overdue =
                    deferred.values().stream()
                            .takeWhile(each -> each.until() <= now)
                            .map(Deferred::record)
                            .toList();
        }
        write(overdue);
    }

    /** The number of records that etcd is not known to have. */
    synchronized int backlog() {
        return due.size() + deferred.size() + inFlight;
    }

    private void send() {
        List<AccessRecord> next = new ArrayList<>();
        synchronized (this) {
            Iterator<AccessRecord> waiting = due.values().iterator();
            for (; watching && inFlight < MAX_IN_FLIGHT && waiting.hasNext(); inFlight++) {
                next.add(waiting.next());
                waiting.remove();
            }
        }
        next.forEach(record -> new Write(record).replace(Registry.ABSENT));
    }

    /** Conditional, so that it never replaces a later version. */
    private final class Write implements Registry.Answer {
        private final AccessRecord subject;

        Write(AccessRecord subject) {
            this.subject = subject;
        }

        void replace(long revision) {
            AccessRecord now = records.current(subject);
            String value = now == null ? null : now.text();
            registry.write(
                    new Registry.Write(PREFIX + subject.key(), value, revision, false), this);
        }

        @Override
        public void written(long revision) {
            synchronized (EtcdMirror.this) {
                inFlight--;
            }
            send();
        }

        @Override
        public void conflicted(@Nullable Entry present) {
            if (present == null) {
                replace(Registry.ABSENT);
                return;
            }
            AccessRecord found = parse(present);
            if (found != null) {
                take(List.of(found));
            }
            if (found == null || found.equals(records.current(found))) {
                written(present.revision());
            } else {
                replace(present.revision());
            }
        }

        /** Left for {@link #catchUp}, because the registry may fail a write at once. */
        @Override
        public void failed(String reason) {
            synchronized (EtcdMirror.this) {
                inFlight--;
                defer(List.of(subject));
            }
        }
    }
}
