package io.rotamq.core.worker;

import io.rotamq.core.job.retry.SuspectQueue;
import io.rotamq.core.job.retry.Suspicion;
import io.rotamq.mqtt.Publish;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Starts the suspects of one connection's durable groups one at a time. Owned by the session's
 * shard.
 */
final class HeldJobs implements SuspectQueue.Jobs<HeldJobs.Pending> {
    private final List<JobTracker> trackers;
    private final SuspectQueue<Pending> queue = new SuspectQueue<>(this);

    /** A delivery with its credit; it has a job, and so a deadline, only once it is sent. */
    static final class Pending {
        private final JobTracker tracker;
        private final Publish publish;
        private final JobListener listener;
        private final boolean explicit;
        private @Nullable Job job;

        Pending(JobTracker tracker, Publish publish, JobListener listener, boolean explicit) {
            this.tracker = tracker;
            this.publish = publish;
            this.listener = listener;
            this.explicit = explicit;
        }
    }

    HeldJobs(List<JobTracker> trackers) {
        this.trackers = trackers;
    }

    boolean isIdle() {
        return queue.isIdle();
    }

    void offer(Pending delivery, Suspicion suspicion, boolean mayOvertake) {
        queue.offer(delivery, suspicion, mayOvertake);
    }

    void advance() {
        queue.advance();
    }

    @Nullable Job runningSuspect() {
        Pending suspect = queue.runningSuspect();
        return suspect == null ? null : suspect.job;
    }

    void returnAll() {
        queue.removeAll().forEach(each -> each.tracker.returnUnsent(each.listener));
    }

    @Override
    public void start(Pending delivery) {
        delivery.job =
                delivery.tracker.send(delivery.publish, delivery.listener, delivery.explicit);
    }

    @Override
    public boolean isRunning(Pending delivery) {
        return delivery.job != null && delivery.job.state == Job.State.RUNNING;
    }

    @Override
    public boolean isAnyRunning() {
        return trackers.stream().anyMatch(each -> each.running() > 0);
    }
}
