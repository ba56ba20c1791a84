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
 * returns later: the gate keeps the order, and its predecessor may be behind it. Thread-safe.
 */
final class Dispatcher<T extends Transaction> {
    private static final System.Logger LOG = System.getLogger(Worker.class.getName());

    /** Released records beyond this stay in the store until a sweep. */
    private static final int MAX_RELEASED = 4096;

    private final Gate<T> gate;
    private final DispatchSettings settings;
    private final Scheduler scheduler;
    private final Consumer<Throwable> fatal;
    private final DeviceQueues<T> queues;
    private final Set<String> released = ConcurrentHashMap.newKeySet();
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
                        gate.supportsBatches() ? settings.batchSize() : 1);
    }

    /** Accepts a record from the broker; {@code onStored} runs once it may be acknowledged. */
    void submit(Event event, Runnable onStored) {
        enqueue(new PendingRecord<>(event, false, onStored));
    }

    void undecodable(Message message, Exception cause, Runnable onStored) {
        String reason = "cannot decode " + message + ": " + Printable.of(cause);
        if (settings.onUndecodable() == FailurePolicy.STOP_WORKER) {
            fatal.accept(new WorkerException(reason, cause));
        } else {
            LOG.log(Level.WARNING, "Dead letter: " + reason);
            store(() -> gate.deadLetter(message, reason), onStored, 1);
        }
    }

    void sweep() {
        try {
            gate.sweep(this::release);
        } catch (StoreException e) {
            storeFailed(e);
        }
    }

    /** Lets queued records finish, but retries none and takes no more from the gap buffer. */
    void stop() {
        stopping = true;
    }

    boolean isIdle() {
        return queues.isEmpty();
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
        DeviceQueues.Batch<T> batch = queues.take();
        try {
            startCommit();
            if (!batch.records().isEmpty()) {
                commit(batch.records());
            }
        } catch (StoreException e) {
            storeFailed(e);
            batch.records().forEach(this::retryIsolated);
        } catch (HandlerException e) {
            handlerFailed(batch.records(), e);
        } finally {
            queues.finish(batch);
            startCommit();
        }
    }

    private void commit(List<PendingRecord<T>> records) {
        CommitResult result =
                gate.commit(records.stream().map(r -> Objects.requireNonNull(r.prepared)).toList());
        if (storeFailing.compareAndSet(true, false)) {
            LOG.log(Level.INFO, "The checkpoint store is available again");
        }
        for (int i = 0; i < records.size(); i++) {
            if (result.outcomes().get(i) == Outcome.DEFERRED) {
                retry(records.get(i));
            } else {
                records.get(i).onFinished.run();
            }
        }
        release(result.released());
    }

    private void handlerFailed(List<PendingRecord<T>> records, HandlerException failure) {
        PendingRecord<T> record = records.get(0);
        String reason = String.valueOf(failure.getMessage());
        if (stopping) {
            return; // Possibly caused by the shutdown; the records stay unacknowledged.
        }
        if (records.size() > 1 || ++record.handlerFailures < settings.attempts()) {
            LOG.log(Level.WARNING, "Retrying: " + reason);
            records.forEach(this::retryIsolated);
        } else if (settings.onHandlerFailure() == FailurePolicy.STOP_WORKER) {
            fatal.accept(failure);
        } else {
            store(() -> gate.quarantine(record.event, reason), record.onFinished, 1);
        }
    }

    private void store(Runnable write, Runnable onStored, int attempt) {
        scheduler.commit(
                () -> {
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
        afterBackoff(++record.retries, () -> enqueue(record));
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
        if (storeFailing.compareAndSet(false, true)) {
            LOG.log(
                    Level.WARNING,
                    "Withholding acknowledgements and retrying: " + failure.getMessage());
        }
    }
}
