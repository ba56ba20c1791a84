package io.rotamq.worker;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.CommitProgress;
import java.lang.System.Logger.Level;
import java.util.List;

/**
 * A transaction that is watched for a slow effect. The other devices in it would wait for that
 * effect, so it is rolled back and they are queued again. Thread-safe.
 */
final class RunningCommit<T> {
    static final long TICK_MILLIS = 250;

    private static final System.Logger LOG = System.getLogger(Worker.class.getName());
    private static final int SLOW_TICKS = 9;

    final CommitProgress progress = new CommitProgress();
    final List<PendingRecord<T>> records;

    private final DeviceQueues<T> queues;
    private final DeviceQueues.Batch<T> batch;
    private boolean slow;
    private boolean aborted;

    RunningCommit(DeviceQueues<T> queues, DeviceQueues.Batch<T> batch) {
        this.queues = queues;
        this.batch = batch;
        records = batch.records();
    }

    /** Returns whether an effect has just become slow. */
    synchronized boolean tick() {
        int index = progress.tick(SLOW_TICKS);
        if (index < 0) {
            return false;
        }
        Event event = records.get(index).event;
        String device = event.device();
        slow = true;
        if (queues.markSlow(device)) {
            LOG.log(
                    Level.WARNING,
                    "The effect of "
                            + event.id()
                            + " has run for 2 s: its device now gets transactions of its own");
        }
        List<PendingRecord<T>> others =
                records.stream().filter(record -> !record.event.device().equals(device)).toList();
        if (!others.isEmpty() && progress.abort(index)) {
            aborted = true;
            records.removeAll(others);
            others.forEach(queues::putBack);
            queues.releaseAllBut(batch, device);
        }
        return true;
    }

    /** After a failure: if {@link #tick} caused it, queues the slow device's records again. */
    synchronized boolean requeueIfAborted() {
        if (aborted) {
            records.forEach(queues::putBack);
        }
        return aborted;
    }

    synchronized void finish() {
        queues.finish(batch, slow);
    }
}
