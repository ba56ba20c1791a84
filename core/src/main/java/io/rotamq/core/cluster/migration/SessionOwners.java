package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.Cluster.OwnerListener;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.Registry.Write;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.session.lifecycle.DueWills;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The cluster-wide map from client identifiers to the nodes that own their sessions, as the
 * registry reports it, and the writes of owner records. Any thread; callbacks run on the registry's
 * threads.
 */
final class SessionOwners implements OwnerListener {
    /**
     * No record has this epoch. A write that expects it changes nothing but, unlike a read, is
     * ordered after earlier writes.
     */
    static final long NO_EPOCH = Long.MAX_VALUE;

    /** Spreads serials over the whole range of long. */
    private static final long MIX = 0x9E37_79B9_7F4A_7C15L;

    private final String self;
    private final long incarnation;
    private final Registry registry;
    private final ConcurrentMap<String, Known> known = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, InFlight> inFlight = new ConcurrentHashMap<>();
    private final DueWills dueWills = new DueWills();
    private final AtomicLong serials;

    /** The number of ownerships with pending writes. */
    private final AtomicInteger changing = new AtomicInteger();

    private volatile Listener listener = Listener.NOBODY;
    private volatile boolean hasSnapshot;

    /** Actions that wait for the first snapshot; guarded by this. */
    private final List<Runnable> early = new ArrayList<>();

    private final AtomicInteger wipes = new AtomicInteger();

    SessionOwners(String self, long incarnation, Registry registry) {
        this.self = self;
        this.incarnation = incarnation;
        this.registry = registry;
        this.serials = new AtomicLong((self.hashCode() * MIX + incarnation) * MIX);
    }

    /**
     * The cached summary of an owner record.
     *
     * @param epoch revision of the record
     * @param willPublished whether the node was presumed dead and the will published
     * @param rolledBack whether another node wrote it, after a failed migration
     * @param move null unless the session is being fetched from the node that has stored it
     */
    record Known(
            String node,
            long incarnation,
            long epoch,
            boolean willPublished,
            boolean persistent,
            boolean hasWill,
            boolean rolledBack,
            @Nullable Move move,
            ClaimedWills claimed) {
        /** The node that has the authoritative copy of the session. */
        String holder() {
            return move == null ? node : move.source();
        }
    }

    /**
     * An unfinished migration.
     *
     * @param incarnation of the process that fetches the session
     * @param after requests up to this epoch belong to earlier attempts
     */
    record Move(String source, long incarnation, long after) {}

    /**
     * A client's unanswered writes. The watch may report a removal before an older answer arrives,
     * which must not bring the record back.
     *
     * @param removed the latest revision at which the watch has since shown no record
     */
    private record InFlight(int writes, long removed) {}

    /** Notified of other nodes' changes to records, on the registry's thread. */
    interface Listener {
        Listener NOBODY = new Listener() {};

        /** The record of a client is gone, or was written by another node. */
        default void changed(String clientId) {}

        /**
         * A snapshot has replaced all records.
         *
         * @param wiped whether the registry has lost its data, so that earlier epochs are invalid
         */
        default void replaced(boolean wiped) {}
    }

    /** The outcome of this node's write of a record. */
    interface Changed {
        void changed(long epoch);

        /** The record no longer has the expected epoch; passes its current value and epoch. */
        void conflicted(@Nullable OwnerRecord present, long epoch);

        void failed(String reason);
    }

    void listen(Listener value) {
        listener = value;
    }

    /** Whether the first snapshot of the registry has arrived. */
    boolean hasSnapshot() {
        return hasSnapshot;
    }

    synchronized void afterSnapshot(Runnable action) {
        if (hasSnapshot) {
            action.run();
        } else {
            early.add(action);
        }
    }

    private synchronized void snapshotArrived() {
        hasSnapshot = true;
        early.forEach(Runnable::run);
        early.clear();
    }

    @Nullable Known owner(String clientId) {
        return known.get(clientId);
    }

    /** How often the registry has lost its data. */
    int wipes() {
        return wipes.get();
    }

    /** Forgets the owners from before a wipe whose records no node has restored. */
    void forgetUnrestored(int wipe) {
        if (wipe == wipes()) {
            known.values().removeIf(owner -> owner.epoch() == Registry.ABSENT);
        }
    }

    /** Whether the watch still shows a record of a session in this node's store. */
    boolean isStoredHere(Known owner) {
        return owner.persistent()
                && owner.epoch() != Registry.ABSENT
                && owner.holder().equals(self);
    }

    /** Names this node as the holder of a session whose record no node has restored. */
    void assumeOwn(String clientId) {
        known.merge(clientId, unrestored(self), (a, b) -> a.epoch() == Registry.ABSENT ? b : a);
    }

    private static Known unrestored(String holder) {
        return new Known(
                holder, 0, Registry.ABSENT, false, true, false, false, null, ClaimedWills.NONE);
    }

    int size() {
        return known.size();
    }

    /** Calls {@code sink} with the owner of each session. */
    void forEach(BiConsumer<String, Known> sink) {
        known.forEach(sink);
    }

    /** Wills that are due here. */
    DueWills dueWills() {
        return dueWills;
    }

    /** The record for one attempt of this process to own a session. */
    OwnerRecord record(long expiry, @Nullable Will will) {
        return new OwnerRecord(self, incarnation, serial(), expiry, will);
    }

    /** These wills, as claimed by this process. */
    ClaimedWills claim(List<Will> wills) {
        return wills.isEmpty() ? ClaimedWills.NONE : new ClaimedWills(self, incarnation, wills);
    }

    long serial() {
        return serials.incrementAndGet() * MIX;
    }

    /** Whether a record names this node, whichever process of it. */
    boolean isOwn(OwnerRecord record) {
        return record.holder().equals(self);
    }

    boolean isOfThisProcess(OwnerRecord record) {
        return record.node().equals(self) && record.incarnation() == incarnation;
    }

    /** Whether a will is due that was left in this node's record of an ended session. */
    boolean leftWillDue(OwnerRecord own, boolean clean) {
        return isOfThisProcess(own) ? dueWills.take(own.willFingerprint()) : own.isWillDue(clean);
    }

    String self() {
        return self;
    }

    /** Why the registry cannot be written now; null if it can. */
    @Nullable String writeBlocker() {
        return registry.state() instanceof Registry.State.Unreachable(String why) ? why : null;
    }

    void changeBegins() {
        changing.incrementAndGet();
    }

    void changeEnds() {
        changing.decrementAndGet();
    }

    /** Whether no write is pending. */
    boolean isSettled() {
        return changing.get() == 0;
    }

    /**
     * Changes the record of a session.
     *
     * @param record null to remove it
     * @param epoch the epoch that the record must have
     */
    void change(String clientId, @Nullable OwnerRecord record, long epoch, Changed changed) {
        String value = record == null ? null : record.toString();
        inFlight.merge(
                clientId,
                new InFlight(1, Registry.ABSENT),
                (a, _) -> new InFlight(a.writes() + 1, a.removed()));
        registry.write(
                new Write(key(clientId), value, epoch, false),
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {
                        if (record == null) {
                            known.computeIfPresent(
                                    clientId, (id, k) -> k.epoch() <= epoch ? null : k);
                        } else {
                            learnFromAnswer(clientId, of(record, revision));
                        }
                        answered(clientId);
                        changed.changed(revision);
                    }

                    @Override
                    public void conflicted(@Nullable Entry present) {
                        if (present == null) {
                            answered(clientId);
                            changed.conflicted(null, Registry.ABSENT);
                            return;
                        }
                        OwnerRecord current = OwnerRecord.parse(present.value());
                        learnFromAnswer(clientId, of(current, present.revision()));
                        answered(clientId);
                        changed.conflicted(current, present.revision());
                    }

                    @Override
                    public void failed(String reason) {
                        answered(clientId);
                        changed.failed(reason);
                    }
                });
    }

    private void learnFromAnswer(String clientId, Known now) {
        // Checked under the map's lock, so that a concurrent removal is seen or comes afterwards.
        known.compute(
                clientId,
                (_, before) -> {
                    InFlight writes = inFlight.get(clientId);
                    boolean removed = writes != null && writes.removed() >= now.epoch();
                    return removed || (before != null && before.epoch() > now.epoch())
                            ? before
                            : now;
                });
    }

    private void answered(String clientId) {
        inFlight.computeIfPresent(
                clientId,
                (_, a) -> a.writes() == 1 ? null : new InFlight(a.writes() - 1, a.removed()));
    }

    private void noteRemoval(String clientId, long revision) {
        inFlight.computeIfPresent(clientId, (_, a) -> new InFlight(a.writes(), revision));
    }

    /** Reads the whole record; null if there is none. */
    void read(String clientId, Read read) {
        registry.read(
                key(clientId),
                new Registry.Reading() {
                    @Override
                    public void found(@Nullable Entry entry) {
                        read.found(
                                entry == null ? null : OwnerRecord.parse(entry.value()),
                                entry == null ? 0 : entry.revision());
                    }

                    @Override
                    public void failed(String reason) {
                        read.failed(reason);
                    }
                });
    }

    /** The outcome of {@link SessionOwners#read}. */
    interface Read {
        void found(@Nullable OwnerRecord record, long epoch);

        void failed(String reason);
    }

    @Override
    public void snapshot(List<Entry> owners, long revision, boolean wiped) {
        if (wiped) {
            wipes.incrementAndGet();
            // Stored sessions still exist, and must not be replaced before their nodes say so.
            known.values().removeIf(owner -> !owner.persistent());
            known.replaceAll((_, owner) -> unrestored(owner.holder()));
        }
        Set<String> present =
                owners.stream().map(entry -> clientId(entry.key())).collect(Collectors.toSet());
        inFlight.keySet().stream()
                .filter(id -> !present.contains(id))
                .forEach(id -> noteRemoval(id, revision));
        for (Map.Entry<String, Known> entry : known.entrySet()) {
            if (!present.contains(entry.getKey())
                    && entry.getValue().epoch() <= revision
                    && entry.getValue().epoch() != Registry.ABSENT) {
                known.remove(entry.getKey(), entry.getValue());
            }
        }
        owners.forEach(entry -> learn(clientId(entry.key()), of(entry)));
        snapshotArrived();
        listener.replaced(wiped);
    }

    @Override
    public void changed(Registry.Change change, long revision) {
        String clientId = clientId(change.key());

        switch (change) {
            case Registry.Change.Written(Entry entry) -> {
                Known now = of(entry);
                learn(clientId, now);
                if (now.willPublished() || now.rolledBack() || !now.node().equals(self)) {
                    listener.changed(clientId);
                }
            }
            case Registry.Change.Removed _ -> {
                noteRemoval(clientId, revision);
                known.computeIfPresent(
                        clientId, (id, before) -> before.epoch() <= revision ? null : before);
                listener.changed(clientId);
            }
        }
    }

    /** Keeps the newer entry, because answers and watch events arrive on different threads. */
    private void learn(String clientId, Known now) {
        known.merge(clientId, now, (a, b) -> a.epoch() > b.epoch() ? a : b);
    }

    private static Known of(Entry entry) {
        return of(OwnerRecord.parse(entry.value()), entry.revision());
    }

    static Known of(OwnerRecord record, long epoch) {
        String source = record.source();
        OwnerRecord.Replaced replaced = record.replaced();
        long after = replaced == null || record.isWillPublished() ? 0 : replaced.epoch();
        return new Known(
                record.node(),
                record.incarnation(),
                epoch,
                record.isWillPublished(),
                record.isPersistent(),
                record.hasWills(),
                record.isRolledBack(),
                source == null ? null : new Move(source, record.incarnation(), after),
                record.claimed());
    }

    private static String key(String clientId) {
        return new RegistryKey.OfOwner(clientId).text();
    }

    private static String clientId(String key) {
        return RegistryKey.parse(key) instanceof RegistryKey.OfOwner(String id) ? id : "";
    }

    @Override
    public @Nullable String ownerNode(String clientId) {
        Known owner = known.get(clientId);
        return owner == null ? null : owner.holder();
    }
}
