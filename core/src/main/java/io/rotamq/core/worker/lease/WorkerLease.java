package io.rotamq.core.worker.lease;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.worker.ConnectionLease.End;
import io.rotamq.core.worker.Heartbeat;
import io.rotamq.core.worker.JobListener;
import io.rotamq.core.worker.JobName;
import io.rotamq.core.worker.JobResult;
import io.rotamq.core.worker.JobRules;
import io.rotamq.core.worker.LeaseRules;
import io.rotamq.core.worker.lease.LeaseReport.Mark;
import io.rotamq.core.worker.lease.LeaseReport.State;
import io.rotamq.core.worker.lease.LeasedJobs.Job;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection's lease at the worker's node, from its claim on. It reports the worker's jobs to
 * the leaders, answers its heartbeats with what they have confirmed, and keeps the deadlines. It
 * outlasts the connection until the leaders know of that. Owned by the stream's shard.
 */
public final class WorkerLease {
    private static final long POLL_MILLIS = 100;
    private static final long NEVER = Long.MIN_VALUE;

    /**
     * Results stay on the heap until a report is confirmed, so these do not wait for a heartbeat.
     */
    private static final long UNREPORTED_CHARS = 1 << 20;

    /** With so much unsaved, a partition's next jobs wait, or a slow disk would fill the heap. */
    private static final long MAX_UNSAVED_CHARS = 16 << 20;

    private final LeaseId id;
    private final LocalLeases leases;
    private final EventLoop loop;
    private final LeasedJobs jobs = new LeasedJobs();
    private final Renewals renewals;

    /** By partition, the round in which a job has last gone back; only where order needs it. */
    private final Map<Integer, Integer> brokenRounds = new HashMap<>();

    /** The deliveries that wait for a confirmation by their partition, in their order. */
    private final Map<Integer, List<Runnable>> withheld = new HashMap<>();

    /** The running jobs that were sent before the connection subscribed again. */
    private final Set<Job> inherited = new HashSet<>();

    private Host host;
    private Heartbeat latest;
    private State state = State.CONNECTED;
    private @Nullable Mark answered;
    private long reports;

    /** When the first heartbeat came that has renewed nothing since. */
    private long unrenewedSince;

    private long reportedAt;
    private long unreportedChars;
    private boolean reportDue;

    /** The first report after the end of the connection, and when that was. */
    private long finalReport;

    private long endedAt;
    private int claimed;
    private boolean blamed;
    private boolean evicted;

    /** Handlers that do not stop have taken all its slots. */
    private boolean stuck;

    /** The worker's connection. Called on the stream's shard. */
    public interface Host {
        String clientId();

        JobRules rules();

        /** How many jobs the worker runs at once; 0 if it does not say. */
        int concurrency();

        /** Sends an answer, behind the jobs that were started before. */
        void answer(String text);

        /** Ends the connection of a worker that has missed a deadline. */
        void evict(String reason);

        /** Ends the connection, so that the worker tries another node. */
        void dismiss(String reason);

        /** Whether its group has ended. */
        boolean hasLeft();

        /** {@link #takesJobs} has changed. */
        void membershipChanged();

        /** A job of an earlier connection or subscription has ended. */
        void slotFreed();
    }

    /**
     * @param results those of earlier connections, which precede the claim
     */
    public WorkerLease(
            long worker,
            Heartbeat claim,
            Map<JobName, JobResult> results,
            Host host,
            LocalLeases leases,
            EventLoop loop) {
        this.id = new LeaseId(worker, claim.number());
        this.host = host;
        this.leases = leases;
        this.loop = loop;
        this.latest = claim;
        long now = loop.now();
        this.renewals =
                new Renewals(host.rules().lease().partitions(), now, host.rules().lease().usable());
        this.unrenewedSince = now;
        results.forEach((name, result) -> {
            if (renewals.has(name.partition())) {
                jobs.ended(jobs.add(name, null, now), result, 0, 0);
            }
        });
        for (JobName name : claim.begun()) {
            if (!results.containsKey(name)) {
                jobs.add(name, null, now).stop = !renewals.has(name.partition());
                claimed++;
            }
        }
    }

    /** Reports the claim, and answers it. */
    public void start() {
        leases.add(id, this);
        report();
        heard(latest);
        poll();
    }

    /** The connection has subscribed again. */
    public void moveTo(Host next) {
        host = next;
        jobs.running().stream().filter(job -> job.delivery != null).forEach(inherited::add);
    }

    public LeaseId id() {
        return id;
    }

    public boolean takesJobs() {
        return state == State.CONNECTED && !latest.leaving() && !stuck;
    }

    /** The slots that jobs of earlier connections and subscriptions take. */
    public int earlierJobs() {
        return claimed + inherited.size();
    }

    /**
     * Follows a job that a leader has sent.
     *
     * @param send passes it to the worker, with the listener for its result
     * @param refuse returns it unsent to that listener
     */
    public void deliver(
            JobName name,
            JobListener delivery,
            Consumer<JobListener> send,
            Consumer<JobListener> refuse) {
        Job job = jobs.add(name, delivery, loop.meter().latencies().now());
        job.report = reports;
        JobListener listener = result -> ended(job, result);
        if (isBehind(name.partition()) && state == State.CONNECTED) {
            withheld.computeIfAbsent(name.partition(), _ -> new ArrayList<>())
                    .add(() -> (mayStart(job) ? send : refuse).accept(listener));
        } else {
            (mayStart(job) ? send : refuse).accept(listener);
        }
    }

    /** Only a confirmation by that partition ends this. */
    private boolean isBehind(int partition) {
        return !renewals.covers(partition) || jobs.unsavedChars(partition) >= MAX_UNSAVED_CHARS;
    }

    /** A job that its leader sent before it knew of an earlier one's return would overtake that. */
    private boolean mayStart(Job job) {
        return !job.stop
                && (brokenRounds.isEmpty()
                        || brokenRounds.getOrDefault(job.name.partition(), -1) != job.name.round());
    }

    public void heard(Heartbeat heartbeat) {
        boolean took = takesJobs();
        Set<JobName> hanging = new HashSet<>(latest.stopping());
        hanging.retainAll(heartbeat.stopping());
        stuck = host.concurrency() > 0 && hanging.size() >= host.concurrency();
        if (heartbeat.number() > latest.number()) {
            unrenewedSince = unrenewedSince == NEVER ? loop.now() : unrenewedSince;
            requestReport();
        }
        latest = heartbeat;
        jobs.heard(heartbeat, reports);
        answer(promise());
        if (took != takesJobs()) {
            host.membershipChanged();
        }
    }

    /** Takes the result of a job of the claim. */
    public void settled(JobName name, JobResult result) {
        Job job = jobs.find(name);
        if (job != null && job.delivery == null) {
            ended(job, result);
            claimed--;
            host.slotFreed();
        }
    }

    private void ended(Job job, JobResult reported) {
        JobResult result = reported;
        if (job.overdue && (result.isLoss() || result.isGivenBack())) {
            result = JobResult.overdue(result.isLoss());
        } else if (result.equals(JobResult.Kind.UNSENT.result())) {
            result = JobResult.givenBack(); // Its name has been used, so the round must end.
        } else if (result.isLoss() && latest.leaving()) {
            result = JobResult.Kind.RETURNED.result();
        } else if (result.kind() == JobResult.Kind.LOST && claimed > 0 && job.delivery != null) {
            result = JobResult.amongOthers(true);
        }
        if (!result.isFinal()) {
            result =
                    result.withProgress(
                            reported.progress() == null ? job.progress : reported.progress());
        }
        blamed |= result.kind() == JobResult.Kind.LOST;
        job.reported |= result.isLoss();
        jobs.ended(job, result, reports, latest.number());
        if (!result.isFinal() && host.rules().sequential()) {
            recallSuccessors(job.name);
        }
        if (job.delivery != null) {
            job.delivery.ended(result);
        }
        unreportedChars += result.detail().length();
        if (job.reported || unreportedChars >= UNREPORTED_CHARS) {
            requestReport();
        }
        if (!inherited.isEmpty() && inherited.remove(job)) {
            host.slotFreed();
        }
    }

    private void recallSuccessors(JobName returned) {
        brokenRounds.put(returned.partition(), returned.round());
        for (Job job : jobs.running()) {
            job.recall |=
                    job.name.partition() == returned.partition()
                            && job.name.offset() > returned.offset();
        }
    }

    /** The connection has ended, and the jobs that were sent on it have their results. */
    public void ended(End end) {
        state = end == End.RELEASED ? State.RELEASED : State.AWAY;
        endedAt = loop.now();
        finalReport = reports + 1;
        List<Job> left = jobs.claimed().toList();
        boolean spared = end != End.LOST || evicted;
        boolean alone = left.size() == 1 && !blamed;
        for (Job job : left) {
            if (spared) {
                ended(job, JobResult.Kind.RETURNED.result());
            } else {
                ended(job, alone ? JobResult.Kind.LOST.result() : JobResult.amongOthers(!blamed));
            }
        }
        claimed = 0;
        List.copyOf(withheld.keySet()).forEach(this::sendWithheld);
        requestReport();
        host.membershipChanged();
    }

    void leadersChanged() {
        jobs.reportAll(_ -> true);
        requestReport();
    }

    void confirmed(LeaseConfirmation confirmation) {
        int partition = confirmation.partition();
        if (missesJobs(confirmation)) {
            requestReport();
        } else {
            renewals.confirmed(partition, confirmation.mark(), loop.now());
        }
        jobs.confirmed(confirmation);
        boolean news = false;
        for (JobName name : confirmation.refused()) {
            Job job = jobs.find(name);
            if (job != null && !job.stop) {
                job.stop = true;
                news = true;
            }
        }
        for (JobName name : confirmation.cancelled()) {
            Job job = jobs.find(name);
            if (job != null && !job.cancelled) {
                job.stop = true;
                job.cancelled = true;
                news = true;
            }
        }
        if (!isBehind(partition)) {
            sendWithheld(partition);
        }
        Mark promise = promise();
        if (news || (promise != null && !promise.equals(answered))) {
            answer(promise);
        }
    }

    /** A job that was long on its way may have gone to another worker, and must not begin. */
    private boolean missesJobs(LeaseConfirmation confirmation) {
        int partition = confirmation.partition();
        return host.rules().lease().duration() > 0
                && renewals.hasLapsed(partition, loop.now())
                && jobs.running().stream()
                        .anyMatch(job ->
                                job.name.partition() == partition
                                        && job.report >= confirmation.mark().report());
    }

    private void sendWithheld(int partition) {
        List<Runnable> due = withheld.remove(partition);
        if (due != null) {
            due.forEach(Runnable::run);
        }
    }

    private @Nullable Mark promise() {
        BitSet used = new BitSet();
        jobs.running().stream()
                .map(job -> job.name.partition())
                .filter(renewals::has)
                .forEach(used::set);
        return renewals.promise(used, loop.now() - host.rules().lease().silence());
    }

    private void answer(@Nullable Mark promise) {
        if (state != State.CONNECTED) {
            return;
        }
        if (promise != null && (answered == null || promise.heartbeat() > answered.heartbeat())) {
            unrenewedSince = promise.heartbeat() == latest.number() ? NEVER : loop.now();
        }
        answered = promise == null ? answered : promise;
        LeaseRules rules = host.rules().lease();
        StringBuilder text = new StringBuilder();
        line(text, "heartbeat", latest.number());
        line(text, "interval", rules.interval());
        line(text, "lease", rules.duration());
        if (promise != null && promise.usableUntil() > latest.heardAt()) {
            line(text, "stop-after", promise.usableUntil() - latest.heardAt());
        }
        if (promise != null) {
            line(text, "saved", promise.heartbeat());
            jobs.unsavedBefore(promise.heartbeat()).forEach(name -> line(text, "keep", name));
        }
        if (host.hasLeft()) {
            text.append("revoked\n");
        }
        line(text, "group-type", rules.type());
        line(text, "group-order", rules.order());
        line(text, "group-max-attempts", rules.lastAttempt());
        for (Job job : jobs.running()) {
            if (job.stop) {
                line(text, "stop", job.cancelled ? job.name + " cancelled" : job.name);
            } else if (job.recall || (!takesJobs() && !latest.begun().contains(job.name))) {
                line(text, "recall", job.name);
            }
        }
        host.answer(text.toString());
    }

    private static void line(StringBuilder text, String word, Object value) {
        text.append(word).append(' ').append(value).append('\n');
    }

    /** In a later task, since a dispatcher may be in the middle of a call. */
    private void requestReport() {
        if (!reportDue) {
            reportDue = true;
            loop.execute(this::report);
        }
    }

    private void report() {
        reportDue = false;
        unreportedChars = 0;
        reportedAt = loop.now();
        LeaseRules rules = host.rules().lease();
        List<Integer> silent = renewals.silentSince(reportedAt - rules.silence());
        if (!silent.isEmpty()) {
            jobs.reportAll(silent::contains);
        }
        leases.report(
                new LeaseReport(
                        id,
                        host.clientId(),
                        state,
                        new LeaseReport.Term(
                                rules.duration(),
                                Math.max(0, reportedAt - latest.heardAt()),
                                rules.interval()),
                        new Mark(++reports, latest.number(), latest.heardAt() + rules.usable()),
                        jobs.running().stream().map(job -> job.name).toList(),
                        jobs.resultsToReport(),
                        jobs.progressToReport()),
                silent);
    }

    /** Reports go on without heartbeats, since the lease alone takes no job from a connection. */
    private void poll() {
        long now = loop.now();
        LeaseRules rules = host.rules().lease();
        if (state == State.CONNECTED) {
            checkDeadlines(now);
            checkRenewal(rules);
        } else if (renewals.allHave(finalReport) || now - endedAt > rules.duration()) {
            leases.remove(id, this);
            return;
        }
        if (now - reportedAt >= rules.interval() + rules.interval() / 4) {
            requestReport();
        }
        loop.schedule(now + Math.min(POLL_MILLIS, rules.interval()), this::poll);
    }

    /** This node may be cut off from a leader that another can reach. */
    private void checkRenewal(LeaseRules rules) {
        if (rules.duration() > 0
                && unrenewedSince != NEVER
                && loop.now() - unrenewedSince > rules.duration() / 3
                && jobs.hasAny()
                && !evicted) {
            evicted = true;
            host.dismiss(
                    "this node cannot renew the lease: connect again, to another if there is one");
        }
    }

    /** An overdue job fails only when its handler has stopped, or the lease has ended. */
    private void checkDeadlines(long now) {
        long timeout = host.rules().ackTimeout();
        if (timeout == 0 || evicted) {
            return;
        }
        boolean silent = now - latest.heardAt() >= timeout;
        boolean news = false;
        for (Job job : jobs.running()) {
            if (now - job.extendedAt < timeout) {
                continue;
            }
            news |= !job.overdue;
            job.overdue = true;
            if (silent) {
                evicted = true;
                host.evict("no heartbeat within " + timeout + " ms");
                return;
            }
            job.stop = true;
        }
        if (news) {
            answer(promise());
        }
    }
}
