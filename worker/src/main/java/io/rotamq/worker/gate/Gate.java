package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.event.Printable;
import io.rotamq.worker.gate.GateSettings.Mode;
import io.rotamq.worker.store.CheckpointStore;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.store.StoreIdentity;
import io.rotamq.worker.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Applies each device's records once and in order, however they arrive. All state is in the store,
 * so any number of threads and processes may share the work.
 *
 * <p>Pass the gate to a {@code Worker}, or drive it from any client: call {@link #offer} before
 * acknowledging each message, and {@link #sweep()} about once a second.
 *
 * @param <T> the store's transaction
 */
public final class Gate<T extends Transaction> {
    private final CheckpointStore<T> store;
    private final GateSettings settings;
    private final Preparation<Effect<Event, T>> handler;
    private final boolean hasPreparation;
    private final Reporter reporter;
    private final Committer<T> committer;
    private final GapSweeper<T> sweeper;

    Gate(
            CheckpointStore<T> store,
            GateSettings settings,
            Preparation<Effect<Event, T>> handler,
            boolean hasPreparation,
            Reporter reporter) {
        this.store = store;
        this.settings = settings;
        this.handler = handler;
        this.hasPreparation = hasPreparation;
        this.reporter = reporter;
        committer = new Committer<>(store, settings, reporter);
        sweeper = new GapSweeper<>(store, settings, committer, reporter);
    }

    /** Strict order: every record of a device and generation is applied, in sequence. */
    public static <T extends Transaction> GateBuilder<T> ordered(
            CheckpointStore<T> store, Bootstrap bootstrap) {
        return new GateBuilder<>(store, Mode.ORDERED, bootstrap);
    }

    /**
     * Latest state: a record is applied at once if its generation and sequence are the device's
     * newest.
     */
    public static <T extends Transaction> GateBuilder<T> latestState(CheckpointStore<T> store) {
        return new GateBuilder<>(store, Mode.LATEST_STATE, key -> OptionalLong.empty());
    }

    /**
     * For devices without sequence numbers, on a durable group of RotaMQ: a record is applied once
     * for its position in the stream, in the order in which the group delivers its key. A redriven
     * job is applied unless it was applied before.
     *
     * @see io.rotamq.worker.event.StreamPosition
     */
    public static <T extends Transaction> GateBuilder<T> streamPosition(CheckpointStore<T> store) {
        return new GateBuilder<>(store, Mode.STREAM_POSITION, key -> OptionalLong.empty());
    }

    /**
     * Handles a record, and the parked records that it releases, on the calling thread. After an
     * exception, do not acknowledge the record; offering it again is safe.
     *
     * @throws HandlerException if the handler fails on one of these records
     * @throws StoreException if the store fails
     */
    public Outcome offer(Event event) {
        CommitResult result = commit(List.of(prepare(event, false)));
        drain(result.released());
        return result.outcomes().getFirst();
    }

    private void drain(List<Event> released) {
        List<Event> remaining = released;
        while (!remaining.isEmpty()) {
            remaining = commit(List.of(prepare(remaining.getFirst(), true))).released();
        }
    }

    /**
     * The first half of {@link #offer}, for dispatchers: runs the preparation. A failure surfaces
     * only when the record is due to be applied, so a duplicate cannot fail.
     *
     * @param released whether the record came from this gate's gap buffer instead of the broker
     */
    public Prepared<T> prepare(Event event, boolean released) {
        Effect<Event, T> effect;
        try {
            effect = handler.prepare(event);
        } catch (Exception e) {
            effect =
                    (_, transaction) -> {
                        throw e;
                    };
        }
        return new Prepared<>(event, released, effect);
    }

    /**
     * The second half of {@link #offer}: one transaction, which leaves released records to the
     * caller.
     */
    public CommitResult commit(List<Prepared<T>> batch) {
        return commit(batch, new CommitProgress());
    }

    /** Like {@link #commit(List)}, observed from another thread. */
    public CommitResult commit(List<Prepared<T>> batch, CommitProgress progress) {
        if (batch.size() > 1 && !supportsBatches()) {
            throw new IllegalArgumentException("this store commits one record at a time");
        }
        return committer.commit(batch, progress);
    }

    /** Whether this gate was made by {@link #streamPosition}. */
    public boolean usesStreamPositions() {
        return settings.usesPositions();
    }

    /** Whether a device's records must be offered as they arrived, also while one is retried. */
    public boolean needsArrivalOrder() {
        return usesStreamPositions() || settings.onReboot() == RebootPolicy.NEW_GENERATION;
    }

    /** Whether {@link #prepare} runs application code, and is worth a thread. */
    public boolean hasPreparation() {
        return hasPreparation;
    }

    /** As {@link CheckpointStore#identity}. */
    public Optional<StoreIdentity> storeIdentity() {
        return store.identity();
    }

    /** Whether {@link #commit} takes more than one record. */
    public boolean supportsBatches() {
        return store.rollsBackEffects();
    }

    /**
     * Runs the gap procedure where it is due, and applies parked records that are next.
     *
     * @throws HandlerException the first handler failure, after the other devices were served
     */
    public void sweep() {
        List<HandlerException> failures = new ArrayList<>();
        sweep(released -> {
            try {
                drain(released);
            } catch (HandlerException e) {
                failures.add(e);
            }
        });
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    /** Like {@link #sweep()}, but leaves released records to the caller. */
    public void sweep(Consumer<List<Event>> released) {
        try {
            sweeper.sweep(released);
        } catch (StoreException e) {
            restartGapTimers();
            throw e;
        }
    }

    /** Gives every gap a full timeout again. Call it while records cannot arrive. */
    public void restartGapTimers() {
        sweeper.restartTimers();
    }

    /**
     * Parks a record whose handler keeps failing and stops its device; the checkpoint stays. In a
     * latest-state or stream-position gate the record becomes a dead letter instead.
     */
    public void quarantine(Event event, String reason) {
        if (settings.mode() != Mode.ORDERED) {
            deadLetter(event.message(), reason);
            return;
        }
        committer.update(
                event.key(),
                device -> {
                    // A first record's bootstrap was rolled back with its effect.
                    device.bootstrapOrStop();
                    if (event.sequence() >= device.next()) {
                        device.parkPredecessor(event);
                        device.stop(reason);
                    }
                });
    }

    /** Stores a message as a dead letter. */
    public void deadLetter(Message message, String reason) {
        try (Lease<T> lease = store.acquire(List.of())) {
            lease.deadLetter(message, Printable.of(reason));
            lease.commit(List.of());
        }
        reporter.counter(Outcome.DEAD_LETTERED).increment();
    }

    /**
     * Lets a stopped device continue at its checkpoint, from the next sweep of any worker.
     *
     * @throws IllegalArgumentException if the store has no checkpoint of this device and generation
     */
    public void resume(DeviceKey key) {
        checkResumable(key);
        committer.update(
                key,
                device -> {
                    device.resume();
                    device.bootstrapOrStop();
                });
    }

    /**
     * Like {@link #resume(DeviceKey)}, but gives up the records before {@code nextSequence}.
     *
     * @throws IllegalArgumentException if there is no checkpoint, or it would move backwards
     */
    public void resume(DeviceKey key, long nextSequence) {
        checkResumable(key);
        committer.update(
                key,
                device -> {
                    device.skipTo(nextSequence);
                    device.resume();
                });
    }

    private void checkResumable(DeviceKey key) {
        if (settings.mode() != Mode.ORDERED) {
            throw new IllegalArgumentException("only an ordered gate stops and resumes devices");
        }
        if (store.checkpoint(key).isEmpty()) {
            throw new IllegalArgumentException(
                    "the store has no device '"
                            + key.device()
                            + "' with generation "
                            + key.generation());
        }
    }

    /** How often this gate object has produced the outcome. */
    public long count(Outcome outcome) {
        return reporter.counter(outcome).sum();
    }

    /** How often this gate object has seen the incident. */
    public long count(GateCounter counter) {
        return reporter.counter(counter).sum();
    }
}
