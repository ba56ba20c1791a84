package io.rotamq.core.durablegroup;

import io.rotamq.core.durablegroup.pool.EarlierWorker;
import io.rotamq.core.durablegroup.pool.WorkerState;
import io.rotamq.core.job.retry.LikeliestCause;
import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.JobStatus.AwayWorker;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.peer.PeerMessage.Attempt;
import io.rotamq.core.stream.peer.PeerMessage.AttemptResult;
import io.rotamq.core.worker.JobName;
import io.rotamq.core.worker.JobResult;
import io.rotamq.core.worker.lease.LeaseConfirmation;
import io.rotamq.core.worker.lease.LeaseId;
import io.rotamq.core.worker.lease.LeaseReport;
import io.rotamq.core.worker.lease.PartitionLeases;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one partition that may be running although no connection answers for them. Such a job
 * stays in flight, and holds its key, until its worker says how it has ended or cannot have it any
 * more. That of an earlier leader is adopted first: under a lease when its worker claims it, and
 * otherwise if that leader has named it in its last cursor.
 */
final class PartitionClaims {
    /** A large cursor is saved less often, but no lease waits longer for that. */
    private static final long MAX_SAVE_MILLIS = 500;

    private final PartitionDispatcher dispatcher;
    private final GroupContext context;
    private final PartitionReader reader;
    private final Cursor cursor;
    private final PartitionLeases leases;
    private final InFlight deliveries;
    private final int partition;

    /** In their order; the first may be waiting for its records. */
    private final Deque<Received> reports = new ArrayDeque<>();

    /** What sends the confirmation of each connection's latest report, after the next save. */
    private Map<LeaseId, Runnable> unconfirmed = new LinkedHashMap<>();

    /** By worker and name, the deliveries in flight that are under a lease. */
    private final Map<Long, Map<JobName, RecordDelivery>> leased = new HashMap<>();

    /** By worker, what repeats its latest confirmation, with the jobs cancelled since. */
    private final Map<Long, Runnable> confirmed = new HashMap<>();

    private boolean claimed;
    private boolean applying;
    private boolean saving;
    private long nextSave = Long.MIN_VALUE;
    private boolean ready;

    /** Without a reply, it was relayed. */
    private record Received(LeaseReport report, @Nullable Consumer<LeaseConfirmation> reply) {
        boolean isOf(LeaseReport other) {
            return report.id().worker() == other.id().worker();
        }
    }

    PartitionClaims(PartitionDispatcher dispatcher, InFlight deliveries) {
        this.dispatcher = dispatcher;
        this.context = dispatcher.context;
        this.reader = dispatcher.reader;
        this.cursor = reader.cursor;
        this.leases = cursor.leases;
        this.deliveries = deliveries;
        this.partition = reader.partition.index();
    }

    /** Before anything is dispatched. */
    void start() {
        leases.awaitClaims(context.loop.now());
        for (long offset : cursor.takeHandedOver()) {
            cursor.withhold(offset);
            dispatcher.adopt(offset, "", EarlierWorker.state("", null), false);
        }
    }

    /** Whether all running jobs are known, and the next leader would wait for every worker. */
    boolean isReady() {
        return ready;
    }

    /** Whether no job can be running that is not in flight here. */
    boolean knowsRunningJobs() {
        return claimed;
    }

    /** Tells the workers of cancelled and purged jobs now, and not at their next heartbeat. */
    void stopCancelled() {
        Map.copyOf(confirmed).entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .filter(each -> !cancelledOf(each.getKey()).isEmpty())
                .forEach(each -> each.getValue().run());
    }

    private List<JobName> cancelledOf(long worker) {
        return of(worker).keySet().stream()
                .filter(name ->
                        reader.outcomes.cancelled.isStopping(name.offset())
                                || reader.partition.purged().contains(name.offset()))
                .toList();
    }

    /** The name of a job that is about to be sent to that worker. */
    JobName name(long worker, long offset, int attempt) {
        return new JobName(
                partition,
                offset,
                attempt,
                dispatcher.round,
                tag(worker, offset),
                context.wallMillis());
    }

    private long tag(long worker, long offset) {
        return leases.tag(worker, reader.partition.streamId(offset, context.streamId()));
    }

    private Stream<RecordDelivery> own() {
        return deliveries.stream().filter(each -> each.dispatcher.equals(dispatcher));
    }

    void began(RecordDelivery delivery, LeaseId lease, JobName name) {
        delivery.lease = lease;
        delivery.name = name;
        leased.computeIfAbsent(lease.worker(), _ -> new LinkedHashMap<>()).put(name, delivery);
    }

    void ended(RecordDelivery delivery, LeaseId lease) {
        of(lease.worker()).remove(delivery.name);
    }

    private Map<JobName, RecordDelivery> of(long worker) {
        Map<JobName, RecordDelivery> found = leased.get(worker);
        return found == null ? new HashMap<>() : found;
    }

    /** Leaves the jobs without a lease to the next leader; the last save follows. */
    void handOver() {
        own().filter(each -> each.lease == null).forEach(each -> cursor.handOver(each.offset));
    }

    private List<RecordDelivery> handedOver() {
        return dispatcher.adopted() == 0
                ? List.of()
                : own().filter(each -> each.isAdopted() && each.lease == null).toList();
    }

    private Attempt attemptOf(RecordDelivery delivery) {
        return new Attempt(
                partition, delivery.offset, cursor.attempts(delivery.offset).deliveries() + 1);
    }

    /**
     * Takes a node's word on a job without a lease. Unless it was handed over, it is ignored: after
     * a crash the cursor may lack earlier jobs of its key, which must not be repeated without it.
     */
    void ended(AttemptResult ended) {
        for (RecordDelivery delivery : handedOver()) {
            if (attemptOf(delivery).equals(ended.attempt())) {
                delivery.adoptedKey = ended.key();
                delivery.worker = EarlierWorker.state(ended.worker(), ended.checkpointName());
                deliveries.conclude(delivery, ended.result());
            }
        }
    }

    /** The workers have changed. */
    void refresh() {
        if (context.group.mayDispatch(partition)) {
            handedOver().stream()
                    .filter(each -> !context.group.isRunning(attemptOf(each)))
                    .forEach(each -> deliveries.conclude(each, JobResult.Kind.UNSENT.result()));
        }
        expire();
    }

    void tick() {
        expire();
        confirm();
    }

    private void expire() {
        long now = context.loop.now();
        for (long worker : leases.expire(now, each -> !of(each).isEmpty())) {
            List.copyOf(of(worker).values())
                    .forEach(each -> deliveries.conclude(each, each.loss()));
            leased.remove(worker);
            confirmed.remove(worker);
            context.workers.setExpired(worker, true);
        }
        boolean before = ready;
        if (!claimed && !leases.awaitsAny(now)) {
            claimed = true;
            context.loop.execute(() -> dispatcher.outcomes.cancelUnclaimed(0));
        }
        ready = claimed && context.workers.all().stream().allMatch(this::isStored);
        if (ready && !before) {
            context.wake.run();
        }
    }

    private boolean isStored(WorkerState worker) {
        LeaseId lease = worker.worker.lease();
        return lease == null || worker.expired || leases.isStored(lease);
    }

    Stream<AwayWorker> away() {
        return leases.away(context.loop.now())
                .map(each ->
                        new AwayWorker(
                                each.clientId(), of(each.worker()).size(), each.millisLeft()));
    }

    void receive(LeaseReport report, @Nullable Consumer<LeaseConfirmation> reply) {
        if (reply == null) {
            receiveRelayed(report);
            return;
        }
        long unique = Rendezvous.mix(context.loop.clock().wallMillis()) ^ context.groupId();
        if (leases.renew(report, context.loop.now(), unique)) {
            context.workers.setExpired(report.id().worker(), false);
            if (!leases.isStored(report.id())) {
                ready &= report.state() != LeaseReport.State.CONNECTED;
            }
            // Each report is complete, so of those that wait only the latest matters.
            reports.removeIf(each -> each.isOf(report));
            reports.add(new Received(report, reply));
            applyNext();
        }
    }

    /** It may be older than a report that came directly, so it replaces none of those. */
    private void receiveRelayed(LeaseReport report) {
        if (leases.isCurrent(report.id())) {
            reports.removeIf(each -> each.isOf(report) && each.reply() == null);
            reports.add(new Received(report, null));
            applyNext();
        }
    }

    /** A job that is not in flight needs its record, for the key. */
    private void applyNext() {
        Received next = reports.peek();
        if (applying || next == null || dispatcher.isClosed()) {
            return;
        }
        applying = true;
        Map<JobName, RecordDelivery> known = of(next.report().id().worker());
        long worker = next.report().id().worker();
        List<Long> offsets =
                Stream.concat(
                                next.report().running().stream(),
                                next.report().results().stream().map(LeaseReport.Result::name))
                        .filter(name -> !known.containsKey(name) && isOpen(worker, name))
                        .map(JobName::offset)
                        .distinct()
                        .toList();
        Runnable resume =
                () -> {
                    applying = false;
                    applyNext();
                };
        Callback.<Long, Optional<StreamRecord>>all(
                offsets,
                reader::recordAt,
                Callback.of(
                        found -> {
                            if (reports.remove(next) && !dispatcher.isClosed()) {
                                Map<Long, StreamRecord> records = new HashMap<>();
                                found.stream()
                                        .flatMap(Optional::stream)
                                        .forEach(each -> records.put(each.offset(), each));
                                apply(next, records);
                            }
                            resume.run();
                        },
                        problem -> {
                            context.storageFailed(problem);
                            context.after(PartitionReader.RETRY_MILLIS, resume);
                        }));
    }

    /** Whether this cursor has given that name to the worker, and the job is unfinished. */
    private boolean isOpen(long worker, JobName name) {
        return name.partition() == partition
                && name.offset() < reader.end()
                && !cursor.isFinished(name.offset())
                && dispatcher.isRetained(name.offset())
                && name.tag() == tag(worker, name.offset());
    }

    private void apply(Received received, Map<Long, StreamRecord> records) {
        LeaseReport report = received.report();
        Map<JobName, RecordDelivery> unnamed = new LinkedHashMap<>(of(report.id().worker()));
        // A job that is refused may outlast its connection, which then reports it as lost.
        boolean refusedLoss = false;
        for (LeaseReport.Result each : report.results()) {
            RecordDelivery delivery = unnamed.remove(each.name());
            if (delivery == null && each.result().kind() != JobResult.Kind.UNSENT) {
                delivery = adopt(report, each.name(), each.result(), records);
            }
            if (delivery != null) {
                deliveries.ended(delivery, each.result());
            } else if (each.name().partition() == partition) {
                refusedLoss |= each.result().isLoss() && report.state() == LeaseReport.State.AWAY;
            }
        }
        Consumer<LeaseConfirmation> reply = received.reply();
        if (reply == null) {
            // A job may still be on its way there, so none goes back before the lease has ended.
            Set<JobName> running = Set.copyOf(report.running());
            unnamed.forEach((name, delivery) -> delivery.undelivered = !running.contains(name));
            return;
        }
        List<JobName> refused = grant(report, unnamed, records);
        if (refused.isEmpty() && !refusedLoss) {
            leases.claimed(report.id().worker());
        }
        LeaseConfirmation confirmation =
                new LeaseConfirmation(
                        report.id(),
                        partition,
                        report.mark(),
                        refused,
                        List.copyOf(dispatcher.givingUp),
                        List.of());
        long worker = report.id().worker();
        Runnable send = () -> reply.accept(confirmation.with(cancelledOf(worker)));
        unconfirmed.put(
                report.id(),
                () -> {
                    if (leases.contains(worker)) {
                        confirmed.put(worker, send);
                    }
                    send.run();
                });
        if (!ready || report.state() != LeaseReport.State.CONNECTED) {
            expire();
        }
        if (!leases.isStored(report.id()) || report.mark().report() == 1) {
            confirm();
        }
    }

    /** Grants the running jobs, and takes those back that the worker lacks; returns the refused. */
    private List<JobName> grant(
            LeaseReport report,
            Map<JobName, RecordDelivery> unnamed,
            Map<Long, StreamRecord> records) {
        List<JobName> refused = new ArrayList<>();
        for (JobName name : report.running()) {
            RecordDelivery delivery = unnamed.remove(name);
            delivery = delivery == null ? adopt(report, name, null, records) : delivery;
            if (delivery != null) {
                delivery.granted();
                String progress = report.progress().get(name);
                if (progress != null) {
                    reader.outcomes.reported(name.offset(), progress);
                }
            } else if (name.partition() == partition) {
                refused.add(name);
            }
        }
        if (report.state() == LeaseReport.State.CONNECTED) {
            unnamed.values().stream()
                    .filter(each -> !each.ended && each.isBehind(report.id()))
                    .forEach(this::returnUnnamed);
        }
        return refused;
    }

    /** It has not begun. But its mere arrival may be what keeps ending the connection. */
    private void returnUnnamed(RecordDelivery delivery) {
        delivery.detached = true;
        boolean blamed = delivery.loss().kind() == JobResult.Kind.LOST;
        if (blamed && cursor.losses(delivery.offset) >= LikeliestCause.REPEATED) {
            deliveries.conclude(delivery, delivery.loss());
            return;
        }
        if (blamed) {
            cursor.countLoss(delivery.offset);
        }
        deliveries.conclude(delivery, JobResult.Kind.UNSENT.result());
    }

    /**
     * Takes a job in flight that this dispatcher has not sent, or has taken back; null if it is not
     * the worker's. After the lease, only {@code done} counts, and only if no other can have the
     * job.
     *
     * @param result null if the job still runs
     */
    private @Nullable RecordDelivery adopt(
            LeaseReport report,
            JobName name,
            @Nullable JobResult result,
            Map<Long, StreamRecord> records) {
        long worker = report.id().worker();
        StreamRecord record = records.get(name.offset());
        if (record == null || !isOpen(worker, name)) {
            return null;
        }
        boolean known = name.attempt() <= cursor.attempts(name.offset()).deliveries();
        boolean done = result != null && result.kind() == JobResult.Kind.ACKNOWLEDGED;
        long now = context.loop.now();
        if (known ? !done || leases.awaitsOthers(worker, now) : !leases.isAwaited(worker, now)) {
            return null;
        }
        if (name.attempt() > 1) {
            endEarlierAttempt(name);
        }
        cursor.readThrough(name.offset());
        if (!dispatcher.takeOut(record)) {
            return null;
        }
        cursor.attemptBegan(name.offset(), name.attempt());
        if (!known && context.definition().type() == GroupType.KEY_SHARED) {
            cursor.finishBefore(record);
        }
        RecordDelivery delivery =
                dispatcher.adopt(
                        name.offset(),
                        record.key(),
                        EarlierWorker.state(report.clientId(), null),
                        true);
        began(delivery, report.id(), name);
        return delivery;
    }

    /**
     * The previous leader has sent the job again, so an earlier attempt is over, unless this one
     * has renewed its lease.
     */
    private void endEarlierAttempt(JobName later) {
        own().filter(each -> each.offset == later.offset() && each.isAdopted() && !each.everGranted)
                .filter(each -> each.name != null && each.name.attempt() < later.attempt())
                .findAny()
                .ifPresent(each -> deliveries.conclude(each, each.loss()));
    }

    /** Only a commit shows that no other node has become the leader. */
    private void confirm() {
        long now = context.loop.now();
        if (saving || unconfirmed.isEmpty() || now < nextSave) {
            return;
        }
        List<Runnable> replies = List.copyOf(unconfirmed.values());
        unconfirmed = new LinkedHashMap<>();
        Runnable stored = leases.saving();
        Runnable saved =
                () -> {
                    saving = false;
                    if (!dispatcher.isClosed()) {
                        stored.run();
                        replies.forEach(Runnable::run);
                        expire();
                    }
                    if (!ready && !dispatcher.isClosed()) {
                        confirm();
                    }
                };
        saving = true;
        if (reader.isSaved() && !context.group.hasOtherLeaders()) {
            context.loop.execute(saved);
            return;
        }
        nextSave = now + Math.min(MAX_SAVE_MILLIS, reader.millisBetweenSaves());
        reader.save(
                Callback.of(
                        _ -> context.loop.execute(saved),
                        problem -> {
                            saving = false;
                            context.storageFailed(problem);
                        }));
    }
}
