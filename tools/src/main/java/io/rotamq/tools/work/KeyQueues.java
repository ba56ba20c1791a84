package io.rotamq.tools.work;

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
 * The deliveries that the runner holds, in one queue per {@linkplain Delivery#key key}. A run takes
 * the fronts of queues that no other run has. Used on the event loop only.
 */
final class KeyQueues {
    /** A batch takes no further job once it has so many bytes of payload. */
    private static final int MAX_BATCH_BYTES = 4 << 20;

    /** The first delivery of each key is ready, running or waiting for a retry. */
    private final Map<Object, Deque<Delivery>> byKey = new HashMap<>();

    private final SequencedSet<Delivery> ready = new LinkedHashSet<>();
    private int size;
    private long bytes;

    int size() {
        return size;
    }

    /** The size of their payloads. */
    long bytes() {
        return bytes;
    }

    Stream<Delivery> all() {
        return byKey.values().stream().flatMap(Deque::stream);
    }

    Stream<Delivery> heads() {
        return byKey.values().stream().map(Deque::element);
    }

    void add(Delivery delivery) {
        Deque<Delivery> queue = byKey.computeIfAbsent(delivery.key, _ -> new ArrayDeque<>(2));
        queue.add(delivery);
        size++;
        bytes += delivery.size();
        if (queue.size() == 1) {
            ready.add(delivery);
        }
    }

    void remove(Delivery delivery) {
        delivery.released = true;
        Deque<Delivery> queue = queueOf(delivery);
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
    void makeReady(Delivery delivery) {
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
    List<Delivery> take(int limit, Predicate<Delivery> mayStart) {
        List<Delivery> batch = new ArrayList<>();
        long room = MAX_BATCH_BYTES;
        for (Iterator<Delivery> heads = ready.iterator(); heads.hasNext(); ) {
            Delivery head = heads.next();
            if (!mayStart.test(head)) {
                continue;
            }
            for (Delivery next : queueOf(head)) {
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

    private Deque<Delivery> queueOf(Delivery delivery) {
        return Objects.requireNonNull(byKey.get(delivery.key));
    }
}
