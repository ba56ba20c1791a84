package io.rotamq.core.cluster.registry;

import io.rotamq.core.cluster.registry.AnnouncedRecord.Waiter;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.Registry.Write;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.ConnectionDetails;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.publish.route.Routes.Announcer;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's records in the registry up to date: its registration, the filters of its
 * non-shared subscribers and its workers. Records are leased, except those of persistent workers
 * and stored sessions' routes, which outlive their node. Shards report changes, and each record is
 * rewritten until the registry confirms it. All state is guarded by the monitor; writes of one key
 * are issued in order.
 */
public final class RegistryAnnouncer implements Announcer {
    /** The value of a route with subscribers that outlive their node. */
    public static final String PERSISTENT_ROUTE = "persistent=1";

    private static final long RETRY_MILLIS = 1_000;

    private final String node;
    private final Registry registry;
    private final Map<String, AnnouncedRecord> records = new LinkedHashMap<>();
    private final AtomicLong writes = new AtomicLong();
    private @Nullable AnnouncedRecord registration;
    private @Nullable AnnouncedRecord storeRecord;
    private long lastWrite;
    private boolean started;
    private long nextRetry;
    private long latest;

    /** The highest revision that the watch has reported; 0 before the first snapshot. */
    private long watched;

    public RegistryAnnouncer(String node, Registry registry) {
        this.node = node;
        this.registry = registry;
    }

    /**
     * Registers the node and writes the records collected so far. Later changes are written at
     * once.
     */
    public synchronized void start(NodeRecord record) {
        started = true;
        storeRecord = recordFor(new RegistryKey.OfStore(node));
        storeRecord.leased = false;
        set(storeRecord, storeValue(record.incarnation()));
        registration = recordFor(new RegistryKey.OfNode(node));
        set(registration, record.toString());
        rewrite();
    }

    /**
     * The record of a store. It tells the previous release to expect a {@link
     * RegistryKey.OfMarker}.
     */
    public static String storeValue(long incarnation) {
        return new RecordFields().with("incarnation", incarnation).with("marker", 1).toString();
    }

    /** The revision of the latest confirmed record. */
    public synchronized long revision() {
        return latest;
    }

    /** The revision that includes the node's registration and these changes of a client. */
    public synchronized long revision(String clientId, Collection<SubscriptionFilter> filters) {
        long revision = registration == null ? 0 : registration.revision;
        for (SubscriptionFilter filter : filters) {
            AnnouncedRecord announced = records.get(key(clientId, filter).text());
            revision = Math.max(revision, announced == null ? lastWrite : announced.revision);
        }
        // A record keeps its revision when the registry is restored to an earlier one.
        return Math.min(revision, lastWrite);
    }

    /** The revision that includes all changes, removals too; 0 while one is pending. */
    public synchronized long settledRevision() {
        return unconfirmed() == 0 ? lastWrite : 0;
    }

    /** Whether the registry has confirmed the record of this node's store. */
    public synchronized boolean isStoreAnnounced() {
        return storeRecord != null && storeRecord.revision > 0;
    }

    /**
     * Removes the store's record, as nothing is left to adopt; call again until it returns true.
     */
    public synchronized boolean withdrawStore() {
        if (storeRecord == null) {
            return true;
        }
        if (storeRecord.confirmed && storeRecord.value != null) {
            set(storeRecord, null);
        }
        return storeRecord.confirmed;
    }

    /** The number of writes issued to the registry, for metrics. */
    public long writes() {
        return writes.get();
    }

    /** The number of records that the registry has not confirmed. */
    public synchronized int unconfirmed() {
        return (int) records.values().stream().filter(announced -> !announced.confirmed).count();
    }

    /** A test for whether the registry has confirmed every record that is unconfirmed now. */
    public synchronized BooleanSupplier confirmation() {
        Deque<AnnouncedRecord> pending = new ArrayDeque<>(records.values());
        return () -> areConfirmed(pending);
    }

    private synchronized boolean areConfirmed(Deque<AnnouncedRecord> pending) {
        pending.removeIf(announced -> announced.confirmed || announced.value == null);
        return pending.isEmpty();
    }

    public synchronized int size() {
        return records.size();
    }

    @Override
    public synchronized void plain(TopicFilter filter, int shard, boolean subscribed) {
        AnnouncedRecord announced = recordFor(new RegistryKey.OfRoute(node, filter.toString()));
        long bit = 1L << shard;
        announced.shards = subscribed ? announced.shards | bit : announced.shards & ~bit;
        setRoute(announced);
    }

    @Override
    public synchronized void persistent(TopicFilter filter, int change) {
        AnnouncedRecord announced = recordFor(new RegistryKey.OfRoute(node, filter.toString()));
        announced.persistent += change;
        setRoute(announced);
    }

    private void setRoute(AnnouncedRecord announced) {
        announced.leased = announced.persistent == 0;
        String leasedValue = announced.shards == 0 ? null : "";

        set(announced, announced.leased ? leasedValue : PERSISTENT_ROUTE);
    }

    @Override
    public synchronized void present(Worker worker) {
        if (worker.hasLeft()) {
            return;
        }
        AnnouncedRecord announced = recordFor(key(worker));
        Worker known = announced.worker;
        if (known != null && known.position() > worker.position()) {
            // This worker belongs to an ending session whose client has already reconnected.
            return;
        }
        announced.worker = worker;
        WorkerRecord record = describe(worker);
        announced.leased = !record.persistent() && !record.durable();
        set(announced, record.toString());
    }

    @Override
    public synchronized void left(Worker worker) {
        AnnouncedRecord announced = recordFor(key(worker));
        Worker known = announced.worker;
        if (known != null && !known.equals(worker)) {
            // The client reconnected before its old session ended: keep the new worker's record.
            return;
        }
        announced.worker = null;
        set(announced, null);
    }

    private RegistryKey key(Worker worker) {
        return new RegistryKey.OfWorker(
                node, worker.group().toString(), worker.recipient().clientId());
    }

    private static WorkerRecord describe(Worker worker) {
        Recipient session = worker.recipient();
        ConnectionDetails attachment = session.connectionDetails();
        int[] identifiers = worker.grant().identifiers();
        return new WorkerRecord(
                worker.grant().qos(),
                session.isOnline(),
                session.isPersistent(),
                session.isDurable(),
                attachment == null ? 0 : worker.limit().within(attachment.window()),
                attachment == null ? Long.MAX_VALUE : attachment.maximumPacketSize(),
                worker.keys().globs(),
                identifiers.length == 0 ? 0 : identifiers[0],
                worker.grant().terms());
    }

    private AnnouncedRecord recordFor(RegistryKey key) {
        return records.computeIfAbsent(key.text(), AnnouncedRecord::new);
    }

    private void set(AnnouncedRecord announced, @Nullable String value) {
        if (value != null && value.equals(announced.value)) {
            return;
        }
        if (value == null && announced.value == null) {
            forget(announced);
            return;
        }
        announced.value = value;
        if (started) {
            write(announced);
        }
    }

    private void forget(AnnouncedRecord announced) {
        if (announced.value == null
                && !announced.writing
                && (announced.confirmed || announced.version == 0)) {
            records.remove(announced.key, announced);
        }
    }

    private void write(AnnouncedRecord announced) {
        announced.confirmed = false;
        announced.writing = true;
        long version = ++announced.version;
        writes.incrementAndGet();
        String value = announced.value;
        // A later process of this node may have written the store's record again.
        long expected = announced.equals(storeRecord) ? announced.revision : Registry.ANY;
        registry.write(
                value == null
                        ? new Write(announced.key, null, expected, false)
                        : Write.put(announced.key, value, announced.leased),
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {
                        confirmed(announced, version, revision);
                    }

                    @Override
                    public void conflicted(@Nullable Entry present) {
                        confirmed(announced, version, expected);
                    }

                    @Override
                    public void failed(String reason) {
                        writeFailed(announced, version);
                    }
                });
    }

    private void confirmed(AnnouncedRecord announced, long version, long revision) {
        List<Waiter> waiters;
        synchronized (this) {
            if (version != announced.version) {
                return;
            }
            announced.writing = false;
            announced.confirmed = announced.value == null || revision > announced.overwritten;
            announced.overwritten = 0;
            announced.revision = revision;
            lastWrite = Math.max(lastWrite, revision);
            if (announced.value != null) {
                latest = Math.max(latest, revision);
            }

            waiters = announced.takeWaiters();
            keepNewerThanRegistration(announced);
            forget(announced);
        }
        waiters.forEach(Waiter::confirmed);
    }

    /** Peers treat a record older than its node's registration as left over by a dead process. */
    private void keepNewerThanRegistration(AnnouncedRecord written) {
        if (registration == null || !registration.confirmed) {
            return;
        }
        for (AnnouncedRecord announced :
                written.equals(registration) ? List.copyOf(records.values()) : List.of(written)) {
            if (announced.confirmed
                    && announced.value != null
                    && announced.revision < registration.revision
                    && announced.persistent == 0) {
                write(announced);
            }
        }
    }

    private synchronized void writeFailed(AnnouncedRecord announced, long version) {
        if (version == announced.version) {
            announced.writing = false;
        }
    }

    /** Periodically retries failed writes. */
    public synchronized void tick(long now) {
        if (started && now >= nextRetry) {
            nextRetry = now + RETRY_MILLIS;
            rewrite();
        }
    }

    private void rewrite() {
        for (AnnouncedRecord announced : List.copyOf(records.values())) {
            // The first snapshot usually shows that a recovered route is still there.
            if (!announced.confirmed
                    && !announced.writing
                    && (watched != 0 || announced.persistent == 0)) {
                write(announced);
            }
        }
    }

    /** Rewrites the records, because the leased ones have expired. */
    public synchronized void leaseLost() {

        latest = 0;
        lastWrite = 0;
        if (registration != null) {
            write(registration);
        }
        for (AnnouncedRecord announced : List.copyOf(records.values())) {
            // The snapshot that follows shows whether a persistent route is missing.
            if (!announced.equals(registration) && announced.persistent == 0) {
                write(announced);
            }
        }
    }

    /** Restores a record of this node that someone else has deleted. */
    public synchronized void removed(String key, long revision) {
        AnnouncedRecord announced = records.get(key);
        if (announced != null
                && announced.value != null
                && announced.confirmed
                && announced.revision < revision) {
            announced.confirmed = false;
        }
    }

    /**
     * Reconciles this node's records with a snapshot: rewrites those that are missing or wrong, and
     * removes those left by an earlier process.
     *
     * @return the workers whose {@linkplain Worker#onlineSince revision} has changed
     */
    public synchronized List<Worker> snapshot(Collection<Entry> own, long revision) {
        // Writes race with the first snapshot. Later, a newer revision proves nothing: the
        // registry may have been restored from a backup.
        boolean first = watched == 0;
        if (revision < watched) {

            latest = Math.min(latest, revision);
            lastWrite = Math.min(lastWrite, revision);
        }
        watched = revision;
        List<Worker> changed = new ArrayList<>(0);
        Map<String, Entry> present = new HashMap<>();
        own.forEach(entry -> present.put(entry.key(), entry));
        for (AnnouncedRecord announced : List.copyOf(records.values())) {
            Entry entry = present.remove(announced.key);
            Worker worker = entry == null ? null : observed(entry);
            if (worker != null) {
                changed.add(worker);
            }
            String value = entry == null ? null : entry.value();
            boolean wrong =
                    announced.value == null ? value != null : !announced.value.equals(value);
            if (wrong
                    && started
                    && !announced.writing
                    && (!first || announced.revision <= revision)) {
                write(announced);
            } else if (entry != null && announced.persistent > 0 && announced.version == 0) {
                announced.confirmed = true;
                announced.revision = entry.revision();
            }
        }
        Set<String> leftOver = new HashSet<>(present.keySet());
        for (String key : leftOver) {
            AnnouncedRecord announced = new AnnouncedRecord(key);
            records.put(key, announced);
            if (started) {
                write(announced);
            }
        }
        return changed;
    }

    /**
     * Handles a watched write of one of this node's keys; returns the worker whose revision
     * changed.
     */
    public synchronized @Nullable Worker observed(Entry entry) {
        watched = Math.max(watched, entry.revision());
        AnnouncedRecord announced = records.get(entry.key());
        if (announced == null || !entry.value().equals(announced.value)) {
            if (started) {
                repair(entry);
            }
            return null;
        }
        Worker worker = announced.worker;
        if (worker == null) {
            return null;
        }
        // The revision is lower after the registry was restored from a backup.
        if (worker.joined() == 0 || entry.created() < worker.joined()) {
            worker.joined(entry.created());
        }
        if (worker.onlineSince() == entry.revision()) {
            return null;
        }
        worker.onlineSince(entry.revision());
        return worker;
    }

    /** Undoes a late write of a fenced process of this node, at the next retry. */
    private void repair(Entry entry) {
        AnnouncedRecord announced = records.get(entry.key());
        if (announced != null) {
            announced.overwritten = entry.revision();
            announced.confirmed &= announced.revision > entry.revision();
        } else if (!(RegistryKey.parse(entry.key()) instanceof RegistryKey.OfStore)) {
            records.put(entry.key(), new AnnouncedRecord(entry.key()));
        }
    }

    /**
     * Runs an action once the registry has confirmed these subscriptions of a client. Returns
     * false, without running it, if it already has.
     */
    public synchronized boolean await(
            String clientId, Collection<SubscriptionFilter> subscriptions, Runnable action) {
        List<AnnouncedRecord> pending = new ArrayList<>(0);
        for (SubscriptionFilter filter : subscriptions) {
            AnnouncedRecord announced = records.get(key(clientId, filter).text());
            if (announced != null && !announced.confirmed) {
                pending.add(announced);
            }
        }
        if (pending.isEmpty()) {
            return false;
        }
        Waiter waiter = new Waiter(pending.size(), action);
        pending.forEach(announced -> announced.addWaiter(waiter));
        return true;
    }

    /** Why the registry refuses to record a subscription; null if it is recorded or pending. */
    public synchronized @Nullable String refusal(String clientId, SubscriptionFilter filter) {
        AnnouncedRecord announced = records.get(key(clientId, filter).text());
        return announced == null || announced.confirmed ? null : registry.writeRefusal();
    }

    private RegistryKey key(String clientId, SubscriptionFilter filter) {
        return filter.isShared()
                ? new RegistryKey.OfWorker(node, filter.toString(), clientId)
                : new RegistryKey.OfRoute(node, filter.toString());
    }
}
