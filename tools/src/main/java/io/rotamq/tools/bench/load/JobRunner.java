package io.rotamq.tools.bench.load;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * One worker's jobs, which start in the order of their delivery and are timers on its loop.
 * Confined to that loop.
 */
final class JobRunner {
    private final LoadClient worker;
    private final GroupTracker tracker;
    private final int member;
    private final Jobs jobs;
    private final Queue<Delivery> prefetched = new ArrayDeque<>();
    private int running;

    private record Delivery(int publisher, int sequence, long sentAt, Runnable acknowledge) {}

    JobRunner(LoadClient worker, GroupTracker tracker, int member, Jobs jobs) {
        this.worker = worker;
        this.tracker = tracker;
        this.member = member;
        this.jobs = jobs;
    }

    void add(int publisher, int sequence, long sentAt, Runnable acknowledge) {
        prefetched.add(new Delivery(publisher, sequence, sentAt, acknowledge));
        startNext();
    }

    private void startNext() {
        if (running == jobs.concurrency() || prefetched.isEmpty()) {
            return;
        }
        Delivery job = prefetched.remove();
        running++;
        worker.loop.counters.runningJobs++;
        long startedAt = System.nanoTime();
        worker.loop.executor.schedule(
                () -> finish(job, startedAt),
                Math.round(jobs.nanos(job.publisher(), job.sequence()) * jobs.slowdown(member)),
                TimeUnit.NANOSECONDS);
    }

    private void finish(Delivery job, long startedAt) {
        running--;
        worker.loop.counters.runningJobs--;
        if (worker.channel().isActive()) {
            tracker.ran(member, job.publisher(), job.sequence(), job.sentAt(), startedAt);
            job.acknowledge().run();
            worker.flushReplies();
            startNext();
        }
    }
}
