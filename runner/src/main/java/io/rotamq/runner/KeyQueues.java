package io.rotamq.runner;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The deliveries that the runner holds, in one queue per {@linkplain ReceivedJob#key key}. A run
 * takes the fronts of queues that no other run has. Used on the event loop only.
 */
final class KeyQueues {
    /** A batch takes no further job once it has so many bytes of payload. */
    private static final int MAX_BATCH_BYTES = 4 << 20;

    /** The first delivery of each key is ready, running or waiting for a retry. */
    private final Map<Object, Deque<ReceivedJob>> byKey = new HashMap<>();

    private final SequencedSet<ReceivedJob> ready = new LinkedHashSet<>();
    private int size;
    private long bytes;

    int size() {
        return size;
    }

    /** The size of their payloads. */
    long bytes() {
        return bytes;
    }

    Stream<ReceivedJob> all() {
        return byKey.values().stream().flatMap(Deque::stream);
    }

    Stream<ReceivedJob> heads() {
        return byKey.values().stream().map(Deque::element);
    }

    void add(ReceivedJob delivery) {
        Deque<ReceivedJob> queue = byKey.computeIfAbsent(delivery.key, _ -> new ArrayDeque<>(2));
        queue.add(delivery);
        size++;
        bytes += delivery.size();
        if (queue.size() == 1) {
            ready.add(delivery);
        }
    }

    void remove(ReceivedJob delivery) {
        delivery.released = true;
        Deque<ReceivedJob> queue = queueOf(delivery);
        boolean wasFirst = delivery.equals(queue.element());
        queue.remove(delivery);
        ready.remove(delivery);
        size--;
        bytes -= delivery.size();
        if (queue.isEmpty()) {
            byKey.remove(delivery.key);
        } else if (wasFirst) {
            makeReady(queue.element());
        }
    }

    /**
     * Lets a delivery that has been taken run again when its turn comes. The halves of a refused
     * batch go first, and so stay together.
     */
    void makeReady(ReceivedJob delivery) {
        if (delivery.released
                || delivery.run != null
                || !delivery.equals(queueOf(delivery).element())) {
            return;
        }
        if (delivery.half == null) {
            ready.add(delivery);
        } else {
            ready.addFirst(delivery);
        }
    }

    /** Takes what is ready, up to the limit; empty if nothing is. */
    List<ReceivedJob> take(int limit, Predicate<ReceivedJob> mayStart) {
        List<ReceivedJob> batch = new ArrayList<>();
        long room = MAX_BATCH_BYTES;
        for (Iterator<ReceivedJob> heads = ready.iterator(); heads.hasNext(); ) {
            ReceivedJob head = heads.next();
            if (!mayStart.test(head)) {
                continue;
            }
            for (ReceivedJob next : queueOf(head)) {
                if (!batch.isEmpty() && !Objects.equals(next.half, batch.getFirst().half)) {
                    return batch;
                }
                if (next.equals(head)) {
                    heads.remove();
                }
                batch.add(next);
                room -= next.size();
                if (batch.size() == limit || room <= 0) {
                    return batch;
                }
            }
        }
        return batch;
    }

    private Deque<ReceivedJob> queueOf(ReceivedJob delivery) {
        return Objects.requireNonNull(byKey.get(delivery.key));
    }
}
