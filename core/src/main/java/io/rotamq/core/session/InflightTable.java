package io.rotamq.core.session;

import io.rotamq.core.memory.budget.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * One session's in-flight deliveries, indexed by packet identifier and linked in the order in which
 * they were first sent. Identifiers are assigned cyclically, so a freed one is reused as late as
 * possible. The table uses open addressing on the identifier's low bits; identifiers in use are
 * mostly consecutive, which keeps probes short.
 */
final class InflightTable {
    static final int MAXIMUM_ID = 65_535;

    private static final int SMALLEST_TABLE = 16;
    private static final InflightDelivery[] EMPTY = {};

    /**
     * Messages of at least this size are charged to the memory budget. The number of smaller ones
     * is bounded, and updating a counter shared by all shards for each of them would cost too much.
     */
    private static final int CHARGED_SIZE = 1_024;

    private final MemoryBudget memory;

    private @Nullable InflightDelivery[] table = EMPTY;
    private int size;
    private long bytes;
    private int lastId;

    /** The longest distance of an entry from its home slot since the table was last empty. */
    private int longestProbe;

    private @Nullable InflightDelivery first;
    private @Nullable InflightDelivery last;

    InflightTable(MemoryBudget memory) {
        this.memory = memory;
    }

    int size() {
        return size;
    }

    /** The total size of the messages that are large enough to be charged. */
    long bytes() {
        return bytes;
    }

    /** The total size of the others. It visits every entry. */
    long unchargedBytes() {
        long total = 0;
        for (InflightDelivery o = first; o != null; o = o.next) {
            total += o.message.size() - chargeOf(o);
        }
        return total;
    }

    @Nullable InflightDelivery first() {
        return first;
    }

    /**
     * How many deliveries of plain groups the current connection has been sent and not answered.
     */
    int sharedOnWire() {
        int count = 0;
        for (InflightDelivery o = first; o != null; o = o.next) {
            count += o.worker != null && o.isOnWire() ? 1 : 0;
        }
        return count;
    }

    /** The next free identifier [MQTT-2.2.1-4]; 0 if all are in use. */
    int nextId() {
        int id = lastId;
        for (int tries = 0; tries < MAXIMUM_ID; tries++) {
            id = id == MAXIMUM_ID ? 1 : id + 1;
            if (get(id) == null) {
                return id;
            }
        }
        return 0;
    }

    @Nullable InflightDelivery get(int packetId) {
        if (size == 0) {
            return null;
        }
        int mask = table.length - 1;
        for (int i = packetId & mask; ; i = (i + 1) & mask) {
            InflightDelivery delivery = table[i];
            if (delivery == null || delivery.packetId == packetId) {
                return delivery;
            }
        }
    }

    void add(InflightDelivery delivery) {
        assert delivery.packetId > 0 && get(delivery.packetId) == null
                : "the packet identifier is not free";
        if (2 * (size + 1) > table.length) {
            grow();
        }
        insert(delivery);
        size++;
        count(delivery, 1);
        long charge = chargeOf(delivery);
        bytes += charge;
        if (charge > 0 && delivery.message.addHolder()) {
            memory.charge(charge);
        }
        InflightDelivery tail = last;
        delivery.previous = tail;
        if (tail == null) {
            first = delivery;
        } else {
            tail.next = delivery;
        }
        last = delivery;
        lastId = delivery.packetId;
    }

    void remove(InflightDelivery delivery) {
        assert get(delivery.packetId) == delivery : "the delivery is not in flight";
        unlink(delivery);
        delete(delivery);
        size--;
        count(delivery, -1);
        releaseMemory(delivery);
        if (size == 0) {
            longestProbe = 0;
        }
        // A worker's window empties and refills all the time; its session trims periodically.
        if (delivery.worker == null || delivery.listener != null) {
            trim();
        }
    }

    private static void count(InflightDelivery delivery, int change) {
        if (delivery.worker != null) {
            delivery.worker.limit().add(change);
        }
    }

    /** Frees a large table if it is empty; true if a large table remains. */
    boolean trim() {
        if (size == 0 && table.length > SMALLEST_TABLE) {
            table = EMPTY;
        }
        return table.length > SMALLEST_TABLE;
    }

    /** Frees the table if it is empty. */
    void compact() {
        if (size == 0) {
            table = EMPTY;
        }
    }

    private void releaseMemory(InflightDelivery delivery) {
        long charge = chargeOf(delivery);
        bytes -= charge;
        if (charge > 0 && delivery.message.removeHolder()) {
            memory.release(charge);
        }
    }

    private static long chargeOf(InflightDelivery delivery) {
        long bytes = delivery.message.size();
        return bytes < CHARGED_SIZE ? 0 : bytes;
    }

    private void unlink(InflightDelivery delivery) {
        InflightDelivery before = delivery.previous;
        InflightDelivery after = delivery.next;
        if (before == null) {
            first = after;
        } else {
            before.next = after;
        }
        if (after == null) {
            last = before;
        } else {
            after.previous = before;
        }
    }

    private void insert(InflightDelivery delivery) {
        int mask = table.length - 1;
        int i = delivery.packetId & mask;
        while (table[i] != null) {
            i = (i + 1) & mask;
        }
        table[i] = delivery;
        longestProbe = Math.max(longestProbe, (i - delivery.packetId) & mask);
    }

    /** Removes an entry and shifts later ones back, so that no tombstones are needed. */
    private void delete(InflightDelivery delivery) {
        int mask = table.length - 1;
        int hole = delivery.packetId & mask;
        while (table[hole] != delivery) {
            hole = (hole + 1) & mask;
        }
        for (int i = (hole + 1) & mask; ((i - hole) & mask) <= longestProbe; i = (i + 1) & mask) {
            InflightDelivery moved = table[i];
            if (moved == null) {
                break;
            }
            int home = moved.packetId & mask;
            if (((i - home) & mask) >= ((i - hole) & mask)) {
                table[hole] = moved;
                hole = i;
            }
        }
        table[hole] = null;
    }

    private void grow() {
        @Nullable InflightDelivery[] old = table;
        table = new InflightDelivery[Math.max(SMALLEST_TABLE, 2 * old.length)];
        for (InflightDelivery delivery : old) {
            if (delivery != null) {
                insert(delivery);
            }
        }
    }
}
