package io.rotamq.core.cluster.registry;

import io.rotamq.core.plaingroup.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The desired value of one of this node's registry keys, and the state of writing it. Guarded by
 * the monitor of {@link RegistryAnnouncer}.
 */
final class AnnouncedRecord {
    /** Counts down the records that one SUBACK waits for. Any thread. */
    static final class Waiter {
        private final AtomicInteger remaining;
        private final Runnable action;

        Waiter(int records, Runnable action) {
            this.remaining = new AtomicInteger(records);
            this.action = action;
        }

        /** The registry has confirmed one of the records, or a later value of it. */
        void confirmed() {
            if (remaining.decrementAndGet() == 0) {
                action.run();
            }
        }
    }

    final String key;

    /** The worker that it describes; null for other kinds of record. */
    @Nullable Worker worker;

    /** Null if the key is to be removed. */
    @Nullable String value;

    /** Whether the key expires with the node's lease. */
    boolean leased = true;

    /** For a route, the bit set of the shards that have subscribers. */
    long shards;

    /** The number of those subscriptions that outlive the node. */
    int persistent;

    /** Incremented by every write, to recognise the answers to earlier ones. */
    long version;

    /** Whether the latest write is unanswered. */
    boolean writing;

    /** Whether the registry has confirmed the desired value. */
    boolean confirmed;

    /** The revision of the latest answered write. */
    long revision;

    /** The latest revision at which the key had another value. */
    long overwritten;

    private List<Waiter> waiters = List.of();

    AnnouncedRecord(String key) {
        this.key = key;
    }

    void addWaiter(Waiter waiter) {
        if (waiters.isEmpty()) {
            waiters = new ArrayList<>(1);
        }
        waiters.add(waiter);
    }

    List<Waiter> takeWaiters() {
        List<Waiter> all = waiters;
        waiters = List.of();
        return all;
    }
}
