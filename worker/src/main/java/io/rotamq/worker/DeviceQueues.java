package io.rotamq.worker;

import io.rotamq.worker.gate.Prepared;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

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

    private static final Comparator<PendingRecord<?>> ARRIVAL =
            Comparator.comparingLong(record -> record.arrival);
    private static final int MAX_SLOW_DEVICES = 1024;

    private final Map<String, DeviceQueue<T>> queues = new HashMap<>();
    private final Queue<DeviceQueue<T>> ready = new ArrayDeque<>();

    /** Their last effect was slow, so they share no transaction. */
    private final Set<String> slowDevices = new HashSet<>();

    private final Comparator<PendingRecord<?>> order;
    private final int batchSize;
    private int freeTasks;
    private long arrivals;

    DeviceQueues(int commitTasks, int batchSize, boolean inArrivalOrder) {
        order = inArrivalOrder ? ARRIVAL : ORDER;
        this.freeTasks = commitTasks;
        this.batchSize = batchSize;
    }

    /** The records of one transaction, and the queues that it holds. */
    record Batch<T>(List<PendingRecord<T>> records, List<DeviceQueue<T>> queues) {}

    synchronized void add(PendingRecord<T> record) {
        record.prepared = null;
        record.arrival = arrivals++;
        putBack(record);
    }

    /** Returns a record of a running batch to the place that it had. */
    synchronized void putBack(PendingRecord<T> record) {
        queues.computeIfAbsent(record.event.device(), device -> new DeviceQueue<>(device, order))
                .records
                .add(record);
    }

    /** Puts a record back, where it blocks its device until it is prepared again or removed. */
    synchronized void hold(PendingRecord<T> record) {
        record.prepared = null;
        record.held = true;
        putBack(record);
    }

    synchronized void removeIfHeld(PendingRecord<T> record) {
        if (record.held) {
            DeviceQueue<T> queue = Objects.requireNonNull(queues.get(record.event.device()));
            queue.records.remove(record);
            if (!queue.scheduled) {
                release(queue);
            }
        }
    }

    synchronized void prepared(PendingRecord<T> record, Prepared<T> prepared) {
        record.prepared = prepared;
        record.held = false;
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
                        && !isIsolated(batch.getFirst())
                        && !isIsolated(queue.records.element()));
    }

    private boolean isIsolated(PendingRecord<T> record) {
        return record.isolated || slowDevices.contains(record.event.device());
    }

    /** Returns false if the device was known to be slow. */
    synchronized boolean markSlow(String device) {
        if (slowDevices.size() == MAX_SLOW_DEVICES) {
            slowDevices.clear();
        }
        return slowDevices.add(device);
    }

    /** Frees a running batch's devices, except one. */
    synchronized void releaseAllBut(Batch<T> batch, String device) {
        batch.queues.stream().filter(queue -> !queue.device.equals(device)).forEach(this::release);
        batch.queues.removeIf(queue -> !queue.device.equals(device));
    }

    synchronized void finish(Batch<T> batch, boolean slow) {
        freeTasks++;
        for (DeviceQueue<T> queue : batch.queues) {
            if (!slow) {
                slowDevices.remove(queue.device);
            }
            release(queue);
        }
    }

    private void release(DeviceQueue<T> queue) {
        queue.scheduled = false;
        if (queue.records.isEmpty()) {
            queues.remove(queue.device);
        }
        schedule(queue);
    }

    private void schedule(DeviceQueue<T> queue) {
        if (!queue.scheduled && queue.headIsPrepared()) {
            queue.scheduled = true;
            ready.add(queue);
        }
    }

    /** Whether no record is queued or running, except behind one that is held. */
    synchronized boolean isIdle() {
        return queues.values().stream()
                .allMatch(queue -> !queue.scheduled && queue.records.element().held);
    }

    private static final class DeviceQueue<T> {
        final String device;
        final Queue<PendingRecord<T>> records;

        /** In the ready queue or in a batch. */
        boolean scheduled;

        DeviceQueue(String device, Comparator<PendingRecord<?>> order) {
            records = new PriorityQueue<>(2, order);
            this.device = device;
        }

        boolean headIsPrepared() {
            return !records.isEmpty() && records.element().prepared != null;
        }
    }
}
