package io.rotamq.worker;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.event.Printable;
import io.rotamq.worker.gate.CommitResult;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.HandlerException;
import io.rotamq.worker.gate.Outcome;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.store.Transaction;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Takes records through preparation, commit and retry. A record that must wait leaves its queue and
 * returns later: the gate keeps the order, and its predecessor may be behind it. Only for a gate
 * that relies on the order of arrival does a failed record keep its place. Thread-safe.
 */
final class Dispatcher<T extends Transaction> {
    private static final System.Logger LOG = System.getLogger(Worker.class.getName());

    /** Released records beyond this stay in the store until a sweep. */
    private static final int MAX_RELEASED = 4096;

    final Counters counters = new Counters();

    private final Gate<T> gate;
    private final DispatchSettings settings;
    private final Scheduler scheduler;
    private final Consumer<Throwable> fatal;
    private final DeviceQueues<T> queues;
    private final Set<String> released = ConcurrentHashMap.newKeySet();
    private final Set<RunningCommit<T>> running = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean storeFailing = new AtomicBoolean();
    private volatile boolean stopping;

    Dispatcher(
            Gate<T> gate,
            DispatchSettings settings,
            Scheduler scheduler,
            Consumer<Throwable> fatal) {
        this.gate = gate;
        this.settings = settings;
        this.scheduler = scheduler;
        this.fatal = fatal;
        queues =
                new DeviceQueues<>(
                        settings.commitThreads(),
                        gate.supportsBatches() ? settings.batchSize() : 1,
                        gate.needsArrivalOrder());
    }

    /** Accepts a record from the broker. */
    void submit(Event event, Acknowledger delivery) {
        enqueue(new PendingRecord<>(event, false, delivery));
    }

    void undecodable(Message message, Exception cause, Acknowledger delivery) {
        String reason = "cannot decode " + message + ": " + Printable.of(cause);
        if (settings.onUndecodable() == FailurePolicy.STOP_WORKER) {
            fatal.accept(new WorkerException(reason, cause));
        } else if (mustWait(delivery, settings.onUndecodable())) {
            afterBackoff(1, () -> undecodable(message, cause, delivery));
        } else if (!handBack(delivery, settings.onUndecodable(), reason)) {
            LOG.log(Level.WARNING, "Dead letter: " + reason);
            store(() -> gate.deadLetter(message, reason), delivery::done, 1);
        }
    }

    void sweep() {
        try {
            gate.sweep(this::release);
        } catch (StoreException e) {
            storeFailed(e);
        }
    }

    /** Looks for slow effects, every {@link RunningCommit#TICK_MILLIS}. */
    void watch() {
        for (RunningCommit<T> commit : running) {
            if (commit.tick()) {
                counters.of(WorkerCounter.SLOW_EFFECTS).increment();
                startCommit();
            }
        }
    }

    /** Lets queued records finish, but retries none and takes no more from the gap buffer. */
    void stop() {
        stopping = true;
    }

    boolean isIdle() {
        return queues.isIdle();
    }

    private void release(List<Event> events) {
        for (Event event : events) {
            String id = event.id();
            if (!stopping && released.size() < MAX_RELEASED && released.add(id)) {
                enqueue(new PendingRecord<>(event, true, () -> released.remove(id)));
            }
        }
    }

    private void enqueue(PendingRecord<T> record) {
        queues.add(record);
        startPreparation(record);
    }

    private void startPreparation(PendingRecord<T> record) {
        if (gate.hasPreparation()) {
            scheduler.prepare(() -> prepare(record));
        } else {
            prepare(record);
        }
    }

    private void prepare(PendingRecord<T> record) {
        queues.prepared(record, gate.prepare(record.event, record.released));
        startCommit();
    }

    private void startCommit() {
        if (queues.reserveTask()) {
            scheduler.commit(this::commitNext);
        }
    }

    private void commitNext() {
        RunningCommit<T> commit = new RunningCommit<>(queues, queues.take());
        try {
            startCommit();
            commit.records.removeIf(Dispatcher::dropIfRevoked);
            if (!commit.records.isEmpty()) {
                committed(commit.records, run(commit));
            }
        } catch (StoreException | HandlerException e) {
            failed(commit, e);
        } finally {
            commit.finish();
            startCommit();
        }
    }

    private static boolean dropIfRevoked(PendingRecord<?> record) {
        boolean revoked = record.delivery.isRevoked();
        if (revoked) {
            record.delivery.done();
        }
        return revoked;
    }

    private CommitResult run(RunningCommit<T> commit) {
        var batch = commit.records.stream().map(r -> Objects.requireNonNull(r.prepared)).toList();
        long start = System.nanoTime();
        running.add(commit);
        try {
            return gate.commit(batch, commit.progress);
        } finally {
            running.remove(commit);
            counters.of(WorkerCounter.TRANSACTIONS).increment();
            counters.of(WorkerCounter.TRANSACTION_NANOS).add(System.nanoTime() - start);
        }
    }

    private void committed(List<PendingRecord<T>> records, CommitResult result) {
        if (storeFailing.compareAndSet(true, false)) {
            LOG.log(Level.INFO, "The checkpoint store is available again");
        }
        for (int i = 0; i < records.size(); i++) {
            if (result.outcomes().get(i) == Outcome.DEFERRED) {
                retry(records.get(i));
            } else {
                records.get(i).delivery.done();
            }
        }
        release(result.released());
    }

    private void failed(RunningCommit<T> commit, RuntimeException failure) {
        if (commit.requeueIfAborted()) {
            return;
        }
        if (gate.needsArrivalOrder()) {
            commit.records.forEach(queues::hold);
        }
        if (failure instanceof StoreException outage && !commit.progress.hasLeaseExpired()) {
            storeFailed(outage);
            commit.records.forEach(this::retryIsolated);
        } else {
            handlerFailed(commit.records, failure);
        }
    }

    private void handlerFailed(List<PendingRecord<T>> records, RuntimeException failure) {
        if (stopping) {
            return; // Possibly caused by the shutdown; the records stay unacknowledged.
        }
        String reason = String.valueOf(failure.getMessage());
        if (records.size() > 1) {
            LOG.log(Level.WARNING, "Retrying one by one: " + reason);
            records.forEach(this::retryIsolated);
            return;
        }
        PendingRecord<T> record = records.getFirst();
        counters.of(WorkerCounter.HANDLER_FAILURES).increment();
        if (++record.handlerFailures < settings.attempts()) {
            LOG.log(
                    Level.WARNING,
                    "Retrying after attempt "
                            + record.handlerFailures
                            + " of "
                            + settings.attempts()
                            + ": "
                            + reason);
            retryIsolated(record);
        } else if (settings.onHandlerFailure() == FailurePolicy.STOP_WORKER) {
            fatal.accept(failure);
        } else {
            giveUp(record, reason);
        }
    }

    /** A job can arrive, and fail, before the SUBACK. */
    private static boolean mustWait(Acknowledger delivery, FailurePolicy policy) {
        return policy != FailurePolicy.QUARANTINE && delivery.awaitsSuback();
    }

    private void giveUp(PendingRecord<T> record, String reason) {
        if (mustWait(record.delivery, settings.onHandlerFailure())) {
            afterBackoff(1, () -> giveUp(record, reason));
        } else if (handBack(record.delivery, settings.onHandlerFailure(), reason)) {
            unblock(record);
        } else {
            quarantine(record, reason);
        }
    }

    private void quarantine(PendingRecord<T> record, String reason) {
        LOG.log(Level.WARNING, "Quarantining: " + reason);
        Runnable onStored =
                () -> {
                    record.delivery.done();
                    unblock(record);
                };
        store(() -> gate.quarantine(record.event, reason), onStored, 1);
    }

    private static boolean handBack(Acknowledger delivery, FailurePolicy policy, String reason) {
        boolean taken = delivery.handBack(policy, reason);
        if (taken) {
            LOG.log(Level.WARNING, "Left to the broker (" + policy + "): " + reason);
        }
        return taken;
    }

    private void unblock(PendingRecord<T> record) {
        queues.removeIfHeld(record);
        startCommit();
    }

    private void store(Runnable write, Runnable onStored, int attempt) {
        scheduler.commit(() -> {
            try {
                write.run();
                onStored.run();
            } catch (StoreException e) {
                storeFailed(e);
                afterBackoff(attempt, () -> store(write, onStored, attempt + 1));
            }
        });
    }

    private void retryIsolated(PendingRecord<T> record) {
        record.isolated = true;
        retry(record);
    }

    private void retry(PendingRecord<T> record) {
        afterBackoff(
                ++record.retries,
                record.held ? () -> startPreparation(record) : () -> enqueue(record));
    }

    private void afterBackoff(int failures, Runnable task) {
        scheduler.later(
                Scheduler.backoffMillis(failures),
                () -> {
                    if (!stopping) {
                        task.run();
                    }
                });
    }

    private void storeFailed(StoreException failure) {
        counters.of(WorkerCounter.STORE_FAILURES).increment();
        if (storeFailing.compareAndSet(false, true)) {
            LOG.log(
                    Level.WARNING,
                    "Withholding acknowledgements and retrying: " + failure.getMessage());
        }
    }
}
