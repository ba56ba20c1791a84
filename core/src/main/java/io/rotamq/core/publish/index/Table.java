package io.rotamq.core.publish.index;

import io.rotamq.mqtt.topic.TopicName;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * A fork, or a part of one, whose literals are in one hash table with open addressing.
 *
 * <p>In one array a slot that was used never becomes empty again, and a level that is there all the
 * time stays in its slot. So a search finds it, and whoever goes over an array while it changes
 * meets it exactly once. The slots of removed nodes are used again, else a client that comes and
 * goes would make searches longer and longer; what is left of them goes when the nodes move to a
 * new array. Readers of the old one keep what was in it then. Slots are written with release and
 * read with acquire semantics: whoever sees a node sees it whole.
 */
final class Table<V> extends Fork<V> {
    /**
     * Literals in one table. What a larger fork does at once, moving the nodes of one table, must
     * be short even though every node is a miss of the processor's cache.
     */
    static final int MOST = 1024;

    private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(TrieNode[].class);
    private static final int FEWEST_SLOTS = 4;

    /** Stands where a node was; its label is no level of a topic, so that no search stops at it. */
    private static final TrieNode<?> REMOVED =
            new TrieNode<>(new byte[] {Levels.MANY}, 0, null, null);

    /** How many leading bits of the hash all literals have in common; for {@link Directory}. */
    final int depth;

    private volatile TrieNode<V>[] slots;

    /** No less than the longest first level, so that a longer one of a topic is not even hashed. */
    private volatile int longest;

    private int used;
    private int live;

    /** An empty table that has room for some nodes. */
    Table(int nodes, int depth) {
        slots = newSlots(capacityFor(nodes));
        this.depth = depth;
    }

    /** The present array, to go over with {@link #slot}. */
    TrieNode<V>[] slots() {
        return slots;
    }

    /** An array with nothing but this node. */
    static <V> TrieNode<V>[] slotsOf(TrieNode<V> node) {
        TrieNode<V>[] array = newSlots(1);
        array[0] = node;
        return array;
    }

    /** The node in a slot of an array, or null where there is none. */
    @SuppressWarnings("unchecked")
    static <V> @Nullable TrieNode<V> slot(TrieNode<V>[] slots, int index) {
        TrieNode<V> node = (TrieNode<V>) SLOT.getAcquire(slots, index);
        return node == REMOVED ? null : node;
    }

    @Override
    @Nullable TrieNode<V> find(TopicName topic, int position, long hashKey) {
        int end = Levels.end(topic, position);
        if (end - position > longest) {
            return null;
        }
        return find(topic, position, end, Levels.hash(topic, position, end, hashKey));
    }

    @SuppressWarnings("unchecked")
    @Nullable TrieNode<V> find(TopicName topic, int position, int end, int hash) {
        TrieNode<V>[] array = slots;
        for (int i = hash & array.length - 1; ; i = i + 1 & array.length - 1) {
            TrieNode<V> node = (TrieNode<V>) SLOT.getAcquire(array, i);
            if (node == null || (node.hash == hash && node.startsWithLevel(topic, position, end))) {
                return node;
            }
        }
    }

    @Override
    @Nullable TrieNode<V> findLiteral(byte[] key, int position, int end, int hash) {
        TrieNode<V>[] array = slots;
        int index = indexOf(array, key, position, end, hash);
        return index < 0 ? null : slot(array, index);
    }

    @Override
    Table<V>[] tables() {
        Table<V>[] only = newTables(1);
        only[0] = this;
        return only;
    }

    @SuppressWarnings("unchecked")
    static <V> Table<V>[] newTables(int length) {
        return (Table<V>[]) new Table<?>[length];
    }

    int literals() {
        return live;
    }

    @Override
    Fork<V> withLiteral(TrieNode<V> node) {
        if (live == MOST) {
            return new Directory<>(this).withLiteral(node);
        }
        add(node);
        return this;
    }

    void add(TrieNode<V> node) {
        int free = freeFor(node.hash, slots);
        if (slots[free] == null) {
            if (2 * (used + 1) > slots.length) {
                rebuild();
                free = freeFor(node.hash, slots);
            }
            used++;
        }
        longest = Math.max(longest, Levels.end(node.label, 0));
        SLOT.setRelease(slots, free, node);
        live++;
    }

    void addAll(Table<V> other) {
        TrieNode<V>[] array = other.slots;
        for (int i = 0; i < array.length; i++) {
            TrieNode<V> node = slot(array, i);
            if (node != null) {
                add(node);
            }
        }
    }

    @Override
    void replaceLiteral(TrieNode<V> node, TrieNode<V> replacement) {
        SLOT.setRelease(slots, indexOf(node), replacement);
    }

    @Override
    Fork<V> withoutLiteral(TrieNode<V> node) {
        remove(node);
        return this;
    }

    void remove(TrieNode<V> node) {
        SLOT.setRelease(slots, indexOf(node), REMOVED);
        live--;
        if (slots.length > FEWEST_SLOTS && 8 * live < slots.length) {
            rebuild();
        }
    }

    /** What a fork is not needed for, if only one node is left, else the fork itself. */
    Children<V> orItsOnlyNode() {
        TrieNode<V> wildcard = plus() == null ? many() : plus();
        if (live > 1 || (live == 1 && wildcard != null) || (plus() != null && many() != null)) {
            return this;
        }
        return wildcard == null ? firstLiteral() : wildcard;
    }

    private TrieNode<V> firstLiteral() {
        TrieNode<V>[] array = slots;
        for (int i = 0; ; i++) {
            TrieNode<V> node = slot(array, i);
            if (node != null) {
                return node;
            }
        }
    }

    private int indexOf(TrieNode<V> node) {
        return indexOf(slots, node.label, 0, Levels.end(node.label, 0), node.hash);
    }

    private static int indexOf(TrieNode<?>[] array, byte[] key, int position, int end, int hash) {
        for (int i = hash & array.length - 1; ; i = i + 1 & array.length - 1) {
            TrieNode<?> node = (TrieNode<?>) SLOT.getAcquire(array, i);
            if (node == null) {
                return -1;
            }
            if (node.hash == hash && Levels.sameLevel(key, position, end, node.label, 0)) {
                return i;
            }
        }
    }

    /** Leaves the removed behind. */
    private void rebuild() {
        TrieNode<V>[] old = slots;
        TrieNode<V>[] array = newSlots(capacityFor(live + 1));
        for (int i = 0; i < old.length; i++) {
            TrieNode<V> node = slot(old, i);
            if (node != null) {
                SLOT.setRelease(array, freeFor(node.hash, array), node);
            }
        }
        used = live;
        slots = array;
    }

    /**
     * At most a third full: then the next rebuild is at least half as many changes away as there
     * are nodes, which keeps the cost per change constant.
     */
    private static int capacityFor(int nodes) {
        int capacity = FEWEST_SLOTS;
        while (capacity < 3 * nodes) {
            capacity *= 2;
        }
        return capacity;
    }

    /** The first slot for a node with that hash that has none. */
    private static <V> int freeFor(int hash, TrieNode<V>[] array) {
        int i = hash & array.length - 1;
        while (slot(array, i) != null) {
            i = i + 1 & array.length - 1;
        }
        return i;
    }

    @SuppressWarnings("unchecked")
    private static <V> TrieNode<V>[] newSlots(int capacity) {
        return (TrieNode<V>[]) new TrieNode<?>[capacity];
    }
}
