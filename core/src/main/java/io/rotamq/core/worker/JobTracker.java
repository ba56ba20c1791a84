package io.rotamq.core.worker;

import io.rotamq.core.admin.trace.hook.SessionTrace;
import io.rotamq.core.job.retry.LikeliestCause;
import io.rotamq.core.job.retry.Suspicion;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.worker.JobResult.Kind;
import io.rotamq.core.worker.load.Silence;
import io.rotamq.mqtt.Publish;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that one connection has from one durable group, in the order of sending. Only here are
 * the deliveries of all partitions and leaders seen together, so deadlines and blame are decided
 * here. Owned by the session's shard.
 *
 * <p>A job's clock restarts when an earlier job ends, since it may have been waiting behind that
 * one. A job that a later one has overtaken fails on its own. Of a worker that answers nothing only
 * the oldest job fails, and the others return uncharged.
 */
public final class JobTracker {

    private static final long POLL_MILLIS = 50;

    /** Without a timeout, polling only measures silence and notices that one has been set. */
    private static final long SLOW_POLL_MILLIS = 1_000;

    /** The job time is a moving average over about this many jobs. */
    private static final int SMOOTHING = 32;

    private final JobHost host;
    private final EventLoop loop;
    private final AtomicLong released = new AtomicLong();
    private final AtomicLong jobTimeNanos = new AtomicLong();
    private volatile long silentMillis;
    private @Nullable ConnectionJobs connection;
    private @Nullable Job first;
    private @Nullable Job last;

    /** The job that timed out while the worker was silent, until the worker answers anything. */
    private @Nullable Job unanswered;

    private long sequence;
    private long highestAnswered;
    private long heardAt;
    private long timedOutAt;
    private long polledAt;

    /** How long the broker has not read the client, which is not its jobs' time. */
    private long unreadMillis;

    private long measured;
    private boolean concurrent;
    private boolean polling;
    private boolean evicting;

    public JobTracker(JobHost host, EventLoop loop) {
        this.host = host;
        this.loop = loop;
    }

    /** How many jobs have given up their place in {@code max-inflight}; any thread. */
    public long released() {
        return released.getAcquire();
    }

    /** The recent mean time of a job; 0 before the first. Any thread. */
    public long jobTimeMicros() {
        return jobTimeNanos.getOpaque() / 1_000;
    }

    /** The longest {@link Silence} about a running job at the last poll. Any thread. */
    public long silentMillis() {
        return silentMillis;
    }

    /** Sends a job on the connection that its credit was claimed for, unless it must be held. */
    public void start(ConnectionJobs on, Publish publish, JobListener listener, boolean explicit) {
        if (connection == null) {
            connection = on;
            on.add(this);
        }
        Suspicion suspicion = SuspectMark.of(publish);
        if (suspicion == Suspicion.NONE && !on.holdsBack()) {
            send(publish, listener, explicit);
        } else {
            on.held()
                    .offer(
                            new HeldJobs.Pending(
                                    this,
                                    SuspectMark.remove(publish, suspicion),
                                    listener,
                                    explicit),
                            suspicion,
                            !host.rules().sequential());
        }
    }

    /** Returns a delivery that is not sent after all, with its credit. */
    public void returnUnsent(JobListener listener) {
        release();
        host.returnUnsent(listener);
    }

    Job send(Publish publish, JobListener listener, boolean explicit) {
        ConnectionJobs on = Objects.requireNonNull(connection);
        Job job = new Job(this, listener, publish, ++sequence, now());
        job.previous = last;
        if (last == null) {
            first = job;
        } else {
            last.next = job;
        }
        last = job;
        schedulePoll();
        host.send(explicit ? on.register(job, publish, host.rules()) : publish, job);
        return job;
    }

    /** The message of an overdue job has gone elsewhere, so its settlement no longer counts. */
    public void supersede(JobListener listener) {
        for (Job job = first; job != null; job = job.next) {
            if (job.listener.equals(listener) && job.settleTopic != null) {
                end(job, Kind.RETURNED.result());
                return;
            }
        }
    }

    /** The session has finished with the delivery. */
    void acknowledged(Job job, JobResult result) {
        job.awaitsPuback = false;
        if (job.state == Job.State.ENDED) {
            unlink(job);
            return;
        }
        if (result.kind() != Kind.ACKNOWLEDGED || job.settleTopic == null) {
            conclude(job, result);
        }
    }

    void settle(Job job, Settlement.End settlement) {
        trace(job, settlement.verb(), settlement.result().detail());
        conclude(job, settlement.result());
    }

    private void conclude(Job job, JobResult result) {
        if (result.kind().isAnswer()) {
            answer(job, result);
        } else {
            end(job, result);
        }
    }

    /** False if its deadline has passed. */
    boolean extend(Job job, long millis) {
        if (job.state != Job.State.RUNNING) {
            return false;
        }
        trace(job, "extend", "");
        heardOf(job);
        job.extendedAt = heardAt;
        job.extension = Math.toIntExact(millis);
        return true;
    }

    boolean hasLease() {
        return host.hasLease();
    }

    /** A job that heartbeats keep running is not shown as stuck. */
    void heard(Heartbeat heartbeat) {
        Set<String> stopping =
                heartbeat.stopping().stream().map(JobName::toString).collect(Collectors.toSet());
        for (Job job = first; job != null; job = job.next) {
            if (stopping.isEmpty() || !stopping.contains(String.valueOf(job.settleTopic))) {
                job.heardAt = now();
            }
        }
    }

    void evicting() {
        evicting = true;
    }

    /**
     * @param running the connection's running jobs, in all its groups
     * @param suspect the one among them that was under suspicion already
     * @param givenBack whether the end is known to be no job's fault
     */
    void connectionEnded(int running, @Nullable Job suspect, boolean givenBack) {
        boolean charges = !givenBack && !evicting && unanswered == null && !host.hasLeft();
        Job blamed = suspect == null ? likeliestCause() : suspect;
        boolean runsOn = hasLease() && Objects.requireNonNull(connection).isOutlasted();
        JobResult uncharged =
                givenBack && !runsOn
                        ? JobResult.givenBack()
                        : (evicting ? Kind.EVICTED : Kind.RETURNED).result();
        for (Job job = first; job != null; job = first) {
            // The session traces the return of those that it still has.
            SessionTrace trace = job.awaitsPuback ? null : host.trace(job.topic, job.properties);
            if (trace != null) {
                trace.returned(0, "disconnected");
            }
            job.awaitsPuback = false;
            if (!charges || job.state != Job.State.RUNNING) {
                end(job, uncharged);
            } else {
                end(job, running == 1 ? Kind.LOST.result() : JobResult.amongOthers(job == blamed));
            }
        }
    }

    int running() {
        return (int) jobs().filter(job -> job.state == Job.State.RUNNING).count();
    }

    /** Oldest first, with those that have ended and await their PUBACK. */
    Stream<Job> jobs() {
        return Stream.iterate(first, Objects::nonNull, job -> job.next);
    }

    Stream<UnsettledJob> unsettled() {
        long now = loop.now() - unreadMillis;
        return jobs().filter(job -> job.state != Job.State.ENDED)
                .map(job -> job.describe(host.group(), now));
    }

    boolean isFinished() {
        return first == null && host.hasLeft();
    }

    private @Nullable Job likeliestCause() {
        LikeliestCause<Job> cause = new LikeliestCause<>();
        for (Job job = first; job != null; job = job.next) {
            if (job.state == Job.State.RUNNING) {
                cause.consider(job, job.attempt());
            }
        }
        return cause.result();
    }

    private void answer(Job job, JobResult result) {
        concurrent |= job.sequence < highestAnswered && job.extendedAt == Job.NEVER;
        heardOf(job);
        // The jobs of a serial worker have not begun before their predecessor ended.
        long nanos =
                (heardAt - (concurrent ? job.sentAt : Math.max(job.sentAt, job.restartedAt)))
                        * 1_000_000;
        long mean = jobTimeNanos.getPlain();
        // At least a microsecond, since 0 means that no job has ended.
        jobTimeNanos.setOpaque(
                mean + (Math.max(1_000, nanos) - mean) / Math.min(++measured, SMOOTHING));
        job.restartedAt = heardAt;
        end(job, result);
    }

    private void heardOf(Job job) {
        heardAt = now();
        highestAnswered = Math.max(highestAnswered, job.sequence);
        unanswered = null;
    }

    private void end(Job job, JobResult result) {
        Job.State before = job.state;
        job.state = Job.State.ENDED;
        if (!job.awaitsPuback) {
            unlink(job);
        }
        if (before == Job.State.ENDED) {
            return;
        }
        if (job.settleTopic != null && connection != null) {
            connection.unregister(job);
        }
        if (before == Job.State.RUNNING || job.settleTopic == null) {
            release();
        }
        report(job, result);
    }

    /** Held jobs start in a later task, since the session may be in the middle of a call. */
    private void report(Job job, JobResult result) {
        host.report(job.listener, result);
        if (connection != null && connection.holdsBack()) {
            loop.execute(connection.held()::advance);
        }
    }

    private void release() {
        released.setRelease(released.getPlain() + 1);
    }

    private void unlink(Job job) {
        if (job.previous == null) {
            first = job.next;
        } else {
            job.previous.next = job.next;
        }
        if (job.next == null) {
            last = job.previous;
        } else {
            job.next.previous = job.previous;
            job.next.restartedAt = Math.max(job.next.restartedAt, job.restartedAt);
        }
        job.previous = null;
        job.next = null;
    }

    private void schedulePoll() {
        if (!polling && first != null) {
            polling = true;
            polledAt = now() + unreadMillis;
            loop.schedule(
                    polledAt + (keepsDeadlines() ? POLL_MILLIS : SLOW_POLL_MILLIS), this::poll);
        }
    }

    private boolean keepsDeadlines() {
        return host.rules().ackTimeout() > 0 && !hasLease();
    }

    private void poll() {
        polling = false;
        long unread = loop.now() - polledAt;
        if (!host.isReading()) {
            unreadMillis += unread;
        }
        JobRules rules = host.rules();
        if (keepsDeadlines() && first != null && !evicting && !expire(rules, now())) {
            host.disconnect("no acknowledgement within " + rules.ackTimeout() + " ms");
        }
        silentMillis = longestSilence(rules, now());
        schedulePoll();
    }

    /** Leaves out the jobs that may be waiting in the worker behind an earlier one. */
    private long longestSilence(JobRules rules, long now) {
        long longest = 0;
        long restartedAt = Job.NEVER;
        boolean oldest = true;
        for (Job job = first; job != null; job = job.next) {
            restartedAt = Math.max(restartedAt, job.restartedAt);
            boolean extended = job.extendedAt != Job.NEVER;
            if (job.state == Job.State.RUNNING
                    && (oldest || extended || job.sequence < highestAnswered)) {
                long elapsed =
                        now
                                - Math.max(
                                        job.heardAt,
                                        extended
                                                ? job.extendedAt
                                                : Math.max(job.sentAt, restartedAt));
                long silence =
                        job.settleTopic == null
                                ? elapsed
                                : Silence.ofExplicitJob(elapsed, job.extension, rules.ackTimeout());
                longest = Math.max(longest, silence);
                oldest = false;
            }
        }
        return longest;
    }

    /** Reports the jobs whose deadline has passed; false if only a disconnection frees the rest. */
    private boolean expire(JobRules rules, long now) {
        long restartedAt = Job.NEVER;
        long earlierExtendedAt = Job.NEVER;
        boolean running = false;
        for (Job job = first; job != null; job = job.next) {
            restartedAt = Math.max(restartedAt, job.restartedAt);
            boolean overtaken = job.sequence < highestAnswered;
            boolean extended = job.extendedAt != Job.NEVER;
            long start =
                    extended
                            ? job.extendedAt
                            : Math.max(
                                    job.sentAt,
                                    overtaken
                                            ? restartedAt
                                            : Math.max(restartedAt, earlierExtendedAt));
            long allowed = job.extension > 0 ? job.extension : rules.ackTimeout();
            if (job.state == Job.State.RUNNING && now - start >= allowed) {
                boolean responsive =
                        extended
                                ? now - heardAt < allowed / 2 || hasLongerExtension(now)
                                : overtaken;
                if (!timeOut(job, responsive, rules)) {
                    return false;
                }
                restartedAt = Math.max(restartedAt, job.restartedAt);
            }
            earlierExtendedAt =
                    Math.max(
                            earlierExtendedAt,
                            job.state == Job.State.RUNNING && extended && !concurrent
                                    ? now
                                    : Job.NEVER);
            running |= job.state == Job.State.RUNNING;
        }
        return running
                || !host.isFull()
                || now - Math.max(timedOutAt, heardAt) < rules.ackTimeout();
    }

    /** A worker that has asked for more time owes no sign of life until then. */
    private boolean hasLongerExtension(long now) {
        for (Job job = first; job != null; job = job.next) {
            if (job.state == Job.State.RUNNING
                    && job.extension > 0
                    && now - job.extendedAt < job.extension / 2) {
                return true;
            }
        }
        return false;
    }

    /** False if the worker must be disconnected. */
    private boolean timeOut(Job job, boolean responsive, JobRules rules) {
        if (!responsive && unanswered != null && !unanswered.hasMessageOf(job)) {
            return false;
        }
        timedOutAt = now();
        if (!responsive || job.extendedAt != Job.NEVER) {
            job.restartedAt = timedOutAt;
        }
        markOverdue(job, responsive ? Kind.TIMED_OUT : Kind.UNRESPONSIVE);
        if (responsive) {
            return true;
        }
        unanswered = job;
        if (!rules.ordered() && !concurrent && host.hasOtherWorkers()) {
            for (Job behind = job.next; behind != null; behind = behind.next) {
                if (behind.state == Job.State.RUNNING
                        && behind.extendedAt == Job.NEVER
                        && timedOutAt - behind.sentAt >= rules.ackTimeout() / 2) {
                    markOverdue(behind, Kind.STALLED);
                }
            }
        }
        return !rules.ordered();
    }

    private void markOverdue(Job job, Kind kind) {
        job.state = Job.State.OVERDUE;
        if (job.settleTopic != null) {
            release();
        }
        report(job, kind.result());
    }

    private void trace(Job job, String verb, String detail) {
        SessionTrace trace = host.trace(job.topic, job.properties);
        if (trace != null) {
            trace.settled(verb, detail, now() - job.sentAt);
        }
    }

    /** The shard's latest reading, so that a job costs no reading of the clock. */
    private long now() {
        return loop.meter().latencies().now() - unreadMillis;
    }
}
