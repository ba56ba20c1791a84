package io.rotamq.core;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Waker;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * A shard's queue of tasks and messages. Any thread posts to it, and the shard's event loop drains
 * it in batches. The loop is woken once per burst, not per entry.
 */
final class Mailbox {
    /** The most entries processed before the loop returns to its sockets. */
    private static final int BATCH = 1_024;

    private static final int CHUNK = 256;

    /**
     * Smaller messages are bounded by the entry limit alone, which spares them an atomic update.
     */
    private static final long LARGE = 1_024;

    private static final long MAXIMUM_BYTES = 16L << 20;

    private final MpscUnboundedArrayQueue<Object> queue = new MpscUnboundedArrayQueue<>(CHUNK);

    /** Posted by the shard itself, and older than everything in the queue. */
    private final ArrayDeque<Object> signals = new ArrayDeque<>();

    private final AtomicBoolean awake = new AtomicBoolean();
    private final AtomicLong bytes = new AtomicLong();
    private final Waker waker;
    private final int index;

    Mailbox(Waker waker, int index) {
        this.waker = waker;
        this.index = index;
    }

    /** Processes the entries. */
    interface Reader {
        void read(Object entry);
    }

    void post(Object entry) {
        account(entry, 1);
        queue.offer(entry);
        wake();
    }

    /**
     * Posts, from the shard's own thread, an entry that carries no message. Deliveries may overtake
     * it, so it does not force them all through the mailbox.
     */
    void signal(Task task) {
        if (queue.isEmpty()) {
            signals.add(task);
            wake();
        } else {
            post(task);
        }
    }

    private @Nullable Object poll() {
        return signals.isEmpty() ? queue.poll() : signals.poll();
    }

    /**
     * Processes one batch. Entries after the batch, or after one that throws, wait for the next
     * turn.
     */
    void run(Reader reader) {
        awake.set(false);
        try {
            for (int i = 0; i < BATCH; i++) {
                Object entry = poll();
                if (entry == null) {
                    return;
                }
                account(entry, -1);
                reader.read(entry);
            }
        } finally {
            if (!isEmpty()) {
                wake();
            }
        }
    }

    /** Processes all current entries, from within another operation of the shard. */
    void catchUp(Reader reader) {
        for (int rest = signals.size() + queue.size(); rest > 0; rest--) {
            Object entry = poll();
            if (entry == null) {
                return;
            }
            account(entry, -1);
            reader.read(entry);
        }
    }

    /** Deliveries are charged to no memory budget while they are here. */
    private void account(Object entry, int sign) {
        Object content = entry instanceof Task.Deliver deliver ? deliver.message() : entry;
        if (content instanceof Message message && message.size() >= LARGE) {
            bytes.addAndGet((long) sign * message.size());
        }
    }

    /** Whether it holds more entries than the limit, or too many bytes. */
    boolean exceeds(int entries) {
        return size() > entries || bytes.get() > MAXIMUM_BYTES;
    }

    boolean isEmpty() {
        return signals.isEmpty() && queue.isEmpty();
    }

    /** Whether it holds an entry that a direct delivery must not overtake. */
    boolean hasOrderedEntries() {
        return !queue.isEmpty();
    }

    int size() {
        return queue.size();
    }

    /** Schedules a turn of the event loop, even if the mailbox is empty. */
    void wake() {
        if (!awake.get() && awake.compareAndSet(false, true)) {
            waker.wake(index);
        }
    }
}
