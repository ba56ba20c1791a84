package io.rotamq.core.registry;

import io.rotamq.core.share.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The desired value of one of this node's registry keys, and the state of writing it. Guarded by
 * the monitor of {@link Announcements}.
 */
final class Fact {
    /** Counts down the records that one SUBACK waits for. Any thread. */
    static final class Agreement {
        private final AtomicInteger open;
        private final Runnable reached;

        Agreement(int facts, Runnable reached) {
            this.open = new AtomicInteger(facts);
            this.reached = reached;
        }

        /** The registry has confirmed one of the records, or a later value of it. */
        void holds() {
            if (open.decrementAndGet() == 0) {
                reached.run();
            }
        }
    }

    final String key;

    /** The member that it describes; null for other kinds of record. */
    @Nullable Member member;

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
    boolean underWay;

    /** Whether the registry has confirmed the desired value. */
    boolean held;

    /** The revision of the latest answered write. */
    long revision;

    /** The latest revision at which the key had another value. */
    long overwritten;

    private List<Agreement> waiting = List.of();

    Fact(String key) {
        this.key = key;
    }

    void awaits(Agreement agreement) {
        if (waiting.isEmpty()) {
            waiting = new ArrayList<>(1);
        }
        waiting.add(agreement);
    }

    List<Agreement> takeWaiting() {
        List<Agreement> all = waiting;
        waiting = List.of();
        return all;
    }
}
