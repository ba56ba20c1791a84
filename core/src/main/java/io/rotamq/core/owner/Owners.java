package io.rotamq.core.owner;

import io.rotamq.core.cluster.Cluster.OwnerFacts;
import io.rotamq.core.registry.Keys;
import io.rotamq.core.registry.Registry;
import io.rotamq.core.registry.Registry.Entry;
import io.rotamq.core.registry.Registry.Write;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Which node owns the session of which client, as the registry says. Any thread: what is known is
 * one map, answers come on the registry's threads.
 */
public final class Owners implements OwnerFacts {
    /** How often a client identifier may be contended for before its client is turned away. */
    private static final int TRIES = 16;

    private final String self;
    private final Registry registry;
    private final ConcurrentMap<String, Known> known = new ConcurrentHashMap<>();
    private volatile Listener listener = Listener.NOBODY;
    private volatile boolean told;

    public Owners(String self, Registry registry) {
        this.self = self;
        this.registry = registry;
    }

    /**
     * What is known of an owner.
     *
     * @param epoch revision of the record
     */
    public record Known(String node, long epoch) {}

    /** Hears of sessions that other nodes own from now on; on the registry's thread. */
    public interface Listener {
        Listener NOBODY = new Listener() {};

        default void owned(String clientId, Known owner) {}

        /** All that is known was replaced. */
        default void replaced() {}
    }

    /** What became of an attempt to own a session. */
    public interface Acquired {
        /**
         * This node owns it.
         *
         * @param before what was recorded until now; null for nothing
         */
        void owned(long epoch, @Nullable OwnerRecord before);

        void failed(String reason);
    }

    /** What became of a change of a record that this node wrote. */
    public interface Changed {
        void changed(long epoch);

        /** It is not as it was at that epoch: what is there now. */
        void conflicted(@Nullable Entry present);

        void failed(String reason);
    }

    public void listen(Listener heard) {
        listener = heard;
    }

    /** Whether the registry has told of the owners yet. */
    public boolean isTold() {
        return told;
    }

    public @Nullable Known owner(String clientId) {
        return known.get(clientId);
    }

    public int size() {
        return known.size();
    }

    /** Calls {@code sink} with the node of each session. */
    public void forEachOwner(Consumer<String> sink) {
        known.values().forEach(owner -> sink.accept(owner.node()));
    }

    /** Calls {@code sink} with all sessions of a node. */
    public void forEach(String node, BiConsumer<String, Known> sink) {
        known.forEach(
                (clientId, owner) -> {
                    if (owner.node().equals(node)) {
                        sink.accept(clientId, owner);
                    }
                });
    }

    /**
     * Makes this node the owner, whoever is it now. What another node recorded is read first, since
     * a will may be in it that falls to the new owner.
     */
    public void acquire(String clientId, OwnerRecord record, Acquired acquired) {
        new Acquisition(clientId, record, _ -> true, acquired).begin(known.get(clientId));
    }

    /** The same of what is here already, unless another node has got hold of it meanwhile. */
    public void claim(String clientId, OwnerRecord record, Acquired acquired) {
        new Acquisition(
                        clientId,
                        record,
                        present -> present == null || isOf(present, self),
                        acquired)
                .begin(known.get(clientId));
    }

    /**
     * The same, if the owner is that process of a node now, or this node by a write that was not
     * answered.
     */
    public void inherit(
            String clientId, OwnerRecord record, String from, long process, Acquired acquired) {
        Predicate<@Nullable OwnerRecord> free =
                present ->
                        isOf(present, self)
                                || (isOf(present, from) && present.incarnation() == process);
        read(clientId, new Acquisition(clientId, record, free, acquired));
    }

    private static boolean isOf(@Nullable OwnerRecord record, String node) {
        return record != null && record.node().equals(node);
    }

    /** One attempt to own a session. */
    private final class Acquisition implements Registry.Answer, Read {
        private final String clientId;
        private final OwnerRecord record;
        private final Predicate<@Nullable OwnerRecord> free;
        private final Acquired acquired;
        private @Nullable OwnerRecord before;
        private int tries = TRIES;

        /**
         * @param free whether a record, or that there is none, lets this node have the session
         */
        Acquisition(
                String clientId,
                OwnerRecord record,
                Predicate<@Nullable OwnerRecord> free,
                Acquired acquired) {
            this.clientId = clientId;
            this.free = free;
            this.record = record;
            this.acquired = acquired;
        }

        void begin(@Nullable Known owner) {
            if (owner == null) {
                write(Registry.ABSENT);
            } else {
                Owners.this.read(clientId, this);
            }
        }

        private void write(long expected) {
            String text = record.after(before).toString();
            registry.write(new Write(key(clientId), text, expected, false), this);
        }

        @Override
        public void found(@Nullable OwnerRecord present, long epoch) {
            if (!free.test(present)) {
                acquired.failed("the session has another owner already");
                return;
            }
            before = present;
            write(present == null ? Registry.ABSENT : epoch);
        }

        @Override
        public void written(long revision) {
            learn(clientId, new Known(self, revision));
            acquired.owned(revision, before);
        }

        @Override
        public void conflicted(@Nullable Entry present) {
            if (tries-- == 0) {
                acquired.failed("many nodes want the session of this client");
            } else {
                found(
                        present == null ? null : OwnerRecord.parse(present.value()),
                        present == null ? 0 : present.revision());
            }
        }

        @Override
        public void failed(String reason) {
            acquired.failed(reason);
        }
    }

    /**
     * Changes the record of a session that this node owns.
     *
     * @param record null to remove it
     * @param epoch at which this node owns it
     */
    public void change(String clientId, @Nullable OwnerRecord record, long epoch, Changed changed) {
        String value = record == null ? null : record.toString();
        registry.write(
                new Write(key(clientId), value, epoch, false),
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {
                        if (record == null) {
                            known.computeIfPresent(
                                    clientId, (id, k) -> k.epoch() <= epoch ? null : k);
                        } else {
                            learn(clientId, new Known(record.node(), revision));
                        }
                        changed.changed(revision);
                    }

                    @Override
                    public void conflicted(@Nullable Entry present) {
                        changed.conflicted(present);
                    }

                    @Override
                    public void failed(String reason) {
                        changed.failed(reason);
                    }
                });
    }

    /** Reads the whole record; null if there is none. */
    public void read(String clientId, Read read) {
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

    /** What {@link Owners#read} found. */
    public interface Read {
        void found(@Nullable OwnerRecord record, long epoch);

        void failed(String reason);
    }

    @Override
    public void snapshot(List<Entry> owners, long revision) {
        Set<String> there =
                owners.stream().map(entry -> clientId(entry.key())).collect(Collectors.toSet());
        for (Map.Entry<String, Known> entry : known.entrySet()) {
            if (!there.contains(entry.getKey()) && entry.getValue().epoch() <= revision) {
                known.remove(entry.getKey(), entry.getValue());
            }
        }
        owners.forEach(entry -> learn(clientId(entry.key()), of(entry)));
        told = true;
        listener.replaced();
    }

    @Override
    public void changed(Registry.Change change, long revision) {
        String clientId = clientId(change.key());
        switch (change) {
            case Registry.Change.Written(Entry entry) -> {
                Known now = of(entry);
                learn(clientId, now);
                listener.owned(clientId, now);
            }
            case Registry.Change.Removed _ ->
                    known.computeIfPresent(
                            clientId, (id, before) -> before.epoch() <= revision ? null : before);
        }
    }

    /** What is newer stays: answers and changes come on different threads. */
    private void learn(String clientId, Known now) {
        known.merge(clientId, now, (a, b) -> a.epoch() > b.epoch() ? a : b);
    }

    private static Known of(Entry entry) {
        return new Known(OwnerRecord.parse(entry.value()).node(), entry.revision());
    }

    private static String key(String clientId) {
        return new Keys.OfOwner(clientId).text();
    }

    private static String clientId(String key) {
        return Keys.parse(key) instanceof Keys.OfOwner(String id) ? id : "";
    }
}
