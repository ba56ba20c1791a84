package io.rotamq.core.stream.keys;

import io.rotamq.core.stream.pace.RetryRotation;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** The keys of one partition whose head can go to one consumer, in the order of sending. */
public final class AvailableKeys {
    private final PriorityQueue<KeyQueue> ranked =
            new PriorityQueue<>((a, b) -> Long.compare(a.rank, b.rank));

    private final RetryRotation<KeyQueue> retries = new RetryRotation<>();

    public void add(KeyQueue queue, long rank) {
        queue.rank = rank;
        ranked.add(queue);
    }

    /** Adds a key whose head has failed repeatedly. */
    public void addRetry(KeyQueue queue) {
        retries.add(queue.head(), queue);
    }

    /** Without the retries. */
    public int size() {
        return ranked.size();
    }

    public int retries() {
        return retries.size();
    }

    int total() {
        return size() + retries();
    }

    public @Nullable KeyQueue peek() {
        return retries.isEmpty() || (!retries.hasTurn() && !ranked.isEmpty())
                ? ranked.peek()
                : retries.peek();
    }

    /** Removes the key that {@link #peek} gave. */
    public void take(KeyQueue next) {
        if (ranked.peek() == next) {
            ranked.remove();
            retries.otherTaken();
        } else {
            retries.take(next.head());
        }
    }

    public void remove(KeyQueue queue) {
        if (!retries.remove(queue.head())) {
            ranked.remove(queue);
        }
    }
}
