package io.rotamq.core.session.presence;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Store;
import io.rotamq.core.session.presence.PresenceRecord.Holder;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** A node's view of all presence records, and which of them it holds. Any thread. */
public final class PresenceDirectory implements Registry.Watcher {

    final Registry registry;
    final Nodes nodes;

    /** The port of a listener, by its name. */
    final ToIntFunction<String> ports;

    /** This node's announced connections, each with the check that it still has its record. */
    final Map<PresenceRecord, Runnable> connections = new ConcurrentHashMap<>();

    private final Map<String, Holder> holders = new ConcurrentHashMap<>();
    private final Set<Long> activeSerials = ConcurrentHashMap.newKeySet();

    /** By serial, why the next event of a record is deferred. */
    private final Map<Long, DropReason> deferrals = new ConcurrentHashMap<>();

    /** The serials of deferred records that another process has taken over. */
    private final Set<Long> superseded = ConcurrentHashMap.newKeySet();

    private final AtomicLong serials = new AtomicLong();
    private volatile long base;
    private volatile long baseRevision = Registry.ABSENT;

    /** A lower base is damaged, or would repeat numbers after a restore. */
    private volatile long minimumBase = 1;

    /** Counts the changes after which a record may be abandoned or lost. */
    private final AtomicLong disturbances = new AtomicLong();

    private volatile long highestNumber;

    /** The highest number that a connection is known to have had. */
    private volatile long latestConnection;

    /** Null on a standalone node, whose registry is its store, and on a node without a store. */
    private @Nullable StoredConnections stored;

    private volatile long revision;
    private volatile boolean current;

    /** The processes that may hold records. */
    interface Nodes {
        String self();

        long incarnation();

        /** Whether that process of another node is registered, as far as this node can tell. */
        boolean isAlive(String node, long incarnation);

        /** Whether this node is the first to look after a dead process's record of that client. */
        boolean isResponsibleFor(String clientId);
    }

    private record Standalone(long incarnation) implements Nodes {
        @Override
        public String self() {
            return "rotamq";
        }

        @Override
        public boolean isAlive(String node, long other) {
            return false;
        }

        @Override
        public boolean isResponsibleFor(String clientId) {
            return true;
        }
    }

    /** For a node that is in no cluster. Reads the store, so no shard calls it. */
    public static PresenceDirectory standalone(
            @Nullable Store store, Clock clock, ToIntFunction<String> ports) {
        Registry registry = new LocalRegistry(store);
        PresenceDirectory directory =
                new PresenceDirectory(registry, new Standalone(clock.wallMillis()), ports);
        directory.minimumBase = directory.nextBase(clock.wallMillis());
        registry.watch(directory);
        return directory;
    }

    /** Before the node joins its cluster. Reads the store, so no shard calls it. */
    public static PresenceDirectory of(
            Cluster cluster, @Nullable Store store, ToIntFunction<String> ports) {
        PresenceDirectory directory =
                new PresenceDirectory(cluster.ports().registry(), new ClusterNodes(cluster), ports);
        if (store != null) {
            directory.stored = new StoredConnections(store, directory.registry);
            directory.highestNumber = directory.stored.highest();
        }
        cluster.presenceWatcher(directory);
        return directory;
    }

    private PresenceDirectory(Registry registry, Nodes nodes, ToIntFunction<String> ports) {
        this.registry = registry;
        this.nodes = nodes;
        this.ports = ports;
    }

    @Override
    public void snapshot(List<Registry.Entry> entries, long at) {
        current = false;
        base = 0;
        baseRevision = Registry.ABSENT;
        Set<String> gone = new HashSet<>(holders.keySet());
        for (Registry.Entry entry : entries) {
            if (entry.key().startsWith(PresenceRecord.PREFIX)) {
                gone.remove(entry.key().substring(PresenceRecord.PREFIX.length()));
            }
            apply(entry.key(), entry);
        }
        holders.keySet().removeAll(gone);
        boolean rolledBack = base + at < highestNumber;
        if (rolledBack) {
            minimumBase = highestNumber;
        }
        if (stored != null) {
            stored.review(record -> rolledBack || record.base() != base);
            stored.writeBack(); // before their clients can connect here
        }
        applied(at);
        disturbances.incrementAndGet();
        current = true;
    }

    @Override
    public void changed(List<Registry.Change> changes, long at) {
        for (Registry.Change change : changes) {
            apply(
                    change.key(),
                    change instanceof Registry.Change.Written(var entry) ? entry : null);
        }
        applied(at);
    }

    @Override
    public void outdated(String reason) {
        current = false;
    }

    @Override
    public void leaseLost() {}

    private void apply(String key, Registry.@Nullable Entry entry) {
        if (key.equals(PresenceRecord.BASE_KEY)) {
            base =
                    entry == null || !entry.value().matches("\\d{1,18}")
                            ? 0
                            : Long.parseLong(entry.value());
            baseRevision = entry == null ? Registry.ABSENT : entry.revision();
        } else if (key.startsWith(PresenceRecord.PREFIX)) {
            String clientId = key.substring(PresenceRecord.PREFIX.length());
            Holder before = entry == null ? holders.remove(clientId) : put(clientId, entry);
            if (entry != null && before != null) {
                disturbances.incrementAndGet();
                if (deferral(before) != null && !before.equals(holders.get(clientId))) {
                    superseded.add(before.serial());
                }
            }
        } else if (RegistryKey.parse(key) instanceof RegistryKey.OfNode) {
            disturbances.incrementAndGet();
        }
    }

    private @Nullable Holder put(String clientId, Registry.Entry entry) {
        PresenceRecord record = PresenceRecord.parse(entry);
        latestConnection = Math.max(latestConnection, record.numberAt(entry.created()));
        Holder before = holders.put(clientId, record.holder());
        if (record.number() != 0) {
            disturbances.incrementAndGet();
        }
        return before;
    }

    /** Keeps a copy of a record that the registry has created at that revision. */
    void store(PresenceRecord record, long created) {
        if (stored != null) {
            stored.add(
                    new PresenceRecord(
                            record.holder(),
                            record.base(),
                            record.event(),
                            record.numberAt(created)));
        }
    }

    void unstore(PresenceRecord record) {
        if (stored != null) {
            stored.remove(record.holder());
        }
    }

    /** Periodic work. */
    void maintainStore() {
        if (stored != null) {
            stored.seen(latestConnection);
            stored.writeBack();
        }
    }

    private void applied(long at) {
        revision = at;
        highestNumber = Math.max(highestNumber, base + at);
    }

    /** 0 until the registry has a usable one. */
    long base() {
        return base < minimumBase ? 0 : base;
    }

    long baseRevision() {
        return baseRevision;
    }

    long disturbances() {
        return disturbances.get();
    }

    /** No connection that this node has heard of has a higher number. */
    long highestNumber() {
        return highestNumber;
    }

    /** Above all earlier numbers, which grow by less than a thousand a millisecond. */
    long nextBase(long wallMillis) {
        return Math.max(wallMillis * 1_000, Math.max(minimumBase, highestNumber));
    }

    boolean isCurrent() {
        return current;
    }

    /** Names a record that this process is about to write, until {@link #release}. */
    Holder acquire() {
        long serial = serials.incrementAndGet();
        activeSerials.add(serial);
        return new Holder(nodes.self(), nodes.incarnation(), serial);
    }

    void release(Holder holder) {
        activeSerials.remove(holder.serial());
        deferrals.remove(holder.serial());
        superseded.remove(holder.serial());
    }

    void defer(Holder holder, DropReason why) {
        deferrals.put(holder.serial(), why);
    }

    void undefer(Holder holder) {
        deferrals.remove(holder.serial());
    }

    /** Null unless the record is this process's and its next event is deferred. */
    @Nullable DropReason deferral(Holder holder) {
        return isOwn(holder) ? deferrals.get(holder.serial()) : null;
    }

    boolean isSuperseded(Holder holder) {
        return superseded.contains(holder.serial());
    }

    boolean isOwn(Holder holder) {
        return holder.incarnation() == nodes.incarnation() && holder.node().equals(nodes.self());
    }

    /** Whether its holder will not publish the record's events. */
    boolean isAbandoned(Holder holder) {
        return isOwn(holder)
                ? !activeSerials.contains(holder.serial())
                : !nodes.isAlive(holder.node(), holder.incarnation());
    }

    /** Whether the registry has had a connection's record, but has none for its client now. */
    boolean hasLost(PresenceRecord record, long created) {
        return current
                && (base != record.base() || revision >= created)
                && !holders.containsKey(record.event().clientId());
    }

    void forEachHolder(BiConsumer<String, Holder> action) {
        holders.forEach(action);
    }
}
