package io.rotamq.worker;

import io.rotamq.worker.gate.Prepared;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Keyed serial dispatch: one queue per device, served by at most one commit task at a time. A queue
 * exists only while it has records. Thread-safe.
 */
final class DeviceQueues<T> {
    /** Lowest first, so that records which meet in a queue need no parking. */
    private static final Comparator<PendingRecord<?>> ORDER =
            Comparator.<PendingRecord<?>>comparingLong(record -> record.event.generation())
                    .thenComparingLong(record -> record.event.sequence())
                    .thenComparingLong(record -> record.arrival);

    private final Map<String, DeviceQueue<T>> queues = new HashMap<>();
    private final Queue<DeviceQueue<T>> ready = new ArrayDeque<>();
    private final int batchSize;
    private int freeTasks;
    private long arrivals;

    DeviceQueues(int commitTasks, int batchSize) {
        this.freeTasks = commitTasks;
        this.batchSize = batchSize;
    }

    /** The records of one transaction, and the queues that it holds. */
    record Batch<T>(List<PendingRecord<T>> records, List<DeviceQueue<T>> queues) {}

    synchronized void add(PendingRecord<T> record) {
        record.prepared = null;
        record.arrival = arrivals++;
        queues.computeIfAbsent(record.event.device(), DeviceQueue::new).records.add(record);
    }

    synchronized void prepared(PendingRecord<T> record, Prepared<T> prepared) {
        record.prepared = prepared;
        schedule(Objects.requireNonNull(queues.get(record.event.device())));
    }

    /**
     * Whether the caller should start a commit task, which calls {@link #take} and {@link #finish}.
     */
    synchronized boolean reserveTask() {
        if (freeTasks == 0 || ready.isEmpty()) {
            return false;
        }
        freeTasks--;
        return true;
    }

    /** Takes what is ready now, possibly nothing; it never waits for a batch to fill. */
    synchronized Batch<T> take() {
        Batch<T> batch = new Batch<>(new ArrayList<>(), new ArrayList<>());
        while (!ready.isEmpty() && fits(batch.records, ready.element())) {
            DeviceQueue<T> queue = ready.remove();
            batch.queues.add(queue);
            while (queue.headIsPrepared() && fits(batch.records, queue)) {
                batch.records.add(queue.records.remove());
            }
        }
        return batch;
    }

    private boolean fits(List<PendingRecord<T>> batch, DeviceQueue<T> queue) {
        return batch.isEmpty()
                || (batch.size() < batchSize
                        && !batch.get(0).isolated
                        && !queue.records.element().isolated);
    }

    synchronized void finish(Batch<T> batch) {
        freeTasks++;
        for (DeviceQueue<T> queue : batch.queues) {
            queue.scheduled = false;
            if (queue.records.isEmpty()) {
                queues.remove(queue.device);
            }
            schedule(queue);
        }
    }

    private void schedule(DeviceQueue<T> queue) {
        if (!queue.scheduled && queue.headIsPrepared()) {
            queue.scheduled = true;
            ready.add(queue);
        }
    }

    synchronized boolean isEmpty() {
        return queues.isEmpty();
    }

    private static final class DeviceQueue<T> {
        final String device;
        final Queue<PendingRecord<T>> records = new PriorityQueue<>(2, ORDER);

        /** In the ready queue or in a batch. */
        boolean scheduled;

        DeviceQueue(String device) {
            this.device = device;
        }

        boolean headIsPrepared() {
            return !records.isEmpty() && records.element().prepared != null;
        }
    }
}
