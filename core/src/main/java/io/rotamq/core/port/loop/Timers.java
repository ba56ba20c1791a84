package io.rotamq.core.port.loop;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Deadlines of one shard. Cancelled entries stay until they are due or outnumber the others, so
 * that cancelling costs next to nothing; keep-alive deadlines are checked when due, not moved with
 * each packet.
 */
public final class Timers {
    private static final int SWEEP = 64;

    private final PriorityQueue<Timer> queue = new PriorityQueue<>();
    private long sequence;
    private int cancelled;

    /** Runs the action at the first tick at or after {@code at} milliseconds. */
    public Timer schedule(long at, Runnable action) {
        Timer timer = new Timer(at, sequence++, action);
        queue.add(timer);
        return timer;
    }

    /** Runs what is due. */
    public void run(long now) {
        for (Timer next = queue.peek(); next != null && next.at <= now; next = queue.peek()) {
            queue.remove();
            next.fire();
        }
    }

    /** Deadlines that are still to come, cancelled ones excluded. */
    public int size() {
        return queue.size() - cancelled;
    }

    private void sweep() {
        if (cancelled >= SWEEP && 2 * cancelled > queue.size()) {
            queue.removeIf(timer -> timer.action == null);
            cancelled = 0;
        }
    }

    /** One deadline. */
    public final class Timer implements Comparable<Timer> {
        private final long at;
        private final long sequence;

        /** Null once it has run or is cancelled, so that it keeps no closed connection alive. */
        private @Nullable Runnable action;

        private Timer(long at, long sequence, Runnable action) {
            this.at = at;
            this.sequence = sequence;
            this.action = action;
        }

        public void cancel() {
            if (action != null) {
                action = null;
                cancelled++;
                sweep();
            }
        }

        private void fire() {
            Runnable due = action;
            action = null;
            if (due == null) {
                cancelled--;
            } else {
                due.run();
            }
        }

        @Override
        public int compareTo(Timer other) {
            int byTime = Long.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }

        @Override
        public boolean equals(Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }
}
