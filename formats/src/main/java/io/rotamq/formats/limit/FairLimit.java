package io.rotamq.formats.limit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits what callers hold for as long as they like, such as connections or the bytes of unfinished
 * requests. Above the limit, the caller that holds most loses the claim that has been silent for
 * longest. Refusing the newest instead would let whoever came first lock the others out.
 * Thread-safe.
 */
public final class FairLimit {
    private final long limit;
    private final Map<Object, Holder> holders = new HashMap<>();
    private final NavigableSet<Holder> largestFirst =
            new TreeSet<>(
                    Comparator.<Holder>comparingLong(holder -> -holder.amount)
                            .thenComparingLong(holder -> holder.arrival));
    private long used;
    private long arrivals;

    private static final class Holder {
        final Object caller;
        final long arrival;
        final SequencedSet<Claim> claims = new LinkedHashSet<>(2);
        long amount;

        Holder(Object caller, long arrival) {
            this.caller = caller;
            this.arrival = arrival;
        }
    }

    public FairLimit(long limit) {
        this.limit = limit;
    }

    public long limit() {
        return limit;
    }

    /**
     * A claim that holds nothing yet.
     *
     * @param evict gives up what the claim stands for; runs at most once, on the thread of
     *     whichever claim needs the room, and must not block
     */
    public Claim claim(Runnable evict) {
        return new Claim(evict);
    }

    /** Evicts the claim that is next in line, although the limit is not reached; false if none. */
    public boolean evictOne() {
        Claim victim;
        synchronized (this) {
            if (largestFirst.isEmpty()) {
                return false;
            }
            victim = removeNextInLine();
        }
        victim.evict.run();
        return true;
    }

    private Claim removeNextInLine() {
        Claim victim = largestFirst.first().claims.getFirst();
        victim.release();
        return victim;
    }

    /** One connection's or one request's part of the limit. */
    public final class Claim {
        private final Runnable evict;
        private @Nullable Holder holder;
        private long amount;
        private boolean ended;

        private Claim(Runnable evict) {
            this.evict = evict;
        }

        /**
         * Sets who holds it and how much, and counts as a sign of life. It may evict any claim,
         * also this one. Does nothing once the claim has ended.
         */
        public void hold(Object caller, long total) {
            List<Claim> victims = new ArrayList<>(0);
            synchronized (FairLimit.this) {
                if (ended) {
                    return;
                }
                detach();
                attach(caller, total);
                while (used > limit) {
                    victims.add(removeNextInLine());
                }
            }
            victims.forEach(victim -> victim.evict.run());
        }

        /** Ends the claim. */
        public void release() {
            synchronized (FairLimit.this) {
                ended = true;
                detach();
            }
        }

        private void attach(Object caller, long total) {
            Holder next = holders.computeIfAbsent(caller, _ -> new Holder(caller, arrivals++));
            largestFirst.remove(next);
            next.claims.add(this);
            next.amount += total;
            largestFirst.add(next);
            holder = next;
            amount = total;
            used += total;
        }

        private void detach() {
            Holder last = holder;
            if (last == null) {
                return;
            }
            holder = null;
            used -= amount;
            largestFirst.remove(last);
            last.claims.remove(this);
            last.amount -= amount;
            if (last.claims.isEmpty()) {
                holders.remove(last.caller);
            } else {
                largestFirst.add(last);
            }
        }
    }
}
