package io.rotamq.worker.gate;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.GateSettings.Mode;
import io.rotamq.worker.store.CheckpointStore;
import io.rotamq.worker.store.Transaction;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Configures a {@link Gate}. All gates on one store should have the same settings.
 *
 * @param <T> the store's transaction
 */
public final class GateBuilder<T extends Transaction> {
    private final CheckpointStore<T> store;
    private final Mode mode;
    private final Bootstrap bootstrap;
    private int gapCapacity = 10_000;
    private Duration gapTimeout = Duration.ofMinutes(5);
    private GapProcedure onGap = GapProcedure.stop();
    private CopyPolicy onDuplicate = CopyPolicy.DISCARD;
    private CopyPolicy onConflict = CopyPolicy.DEAD_LETTER;
    private RebootPolicy onReboot = RebootPolicy.REPORT;
    private InstantSource clock = InstantSource.system();
    private GateListener listener = new GateListener() {};

    GateBuilder(CheckpointStore<T> store, Mode mode, Bootstrap bootstrap) {
        this.store = store;
        this.mode = mode;
        this.bootstrap = bootstrap;
    }

    /** The most parked records per device and generation. Default: 10,000. */
    public GateBuilder<T> gapCapacity(int records) {
        if (records < 1) {
            throw new IllegalArgumentException("gapCapacity must be positive, not " + records);
        }
        gapCapacity = records;
        return this;
    }

    /** How long a predecessor may be missing, and what follows. Default: 5 minutes, then stop. */
    public GateBuilder<T> onGap(Duration timeout, GapProcedure procedure) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("the gap timeout is negative: " + timeout);
        }
        gapTimeout = timeout;
        onGap = procedure;
        return this;
    }

    /** Default: {@link CopyPolicy#DISCARD}. */
    public GateBuilder<T> onDuplicate(CopyPolicy policy) {
        onDuplicate = supported(policy);
        return this;
    }

    /** Default: {@link CopyPolicy#DEAD_LETTER}. */
    public GateBuilder<T> onConflict(CopyPolicy policy) {
        onConflict = supported(policy);
        return this;
    }

    /** Default: {@link RebootPolicy#REPORT}. A stream-position gate is not affected by reboots. */
    public GateBuilder<T> onReboot(RebootPolicy policy) {
        onReboot = policy;
        return this;
    }

    private CopyPolicy supported(CopyPolicy policy) {
        if (mode != Mode.ORDERED && policy == CopyPolicy.STOP) {
            String kind = mode == Mode.LATEST_STATE ? "latest-state" : "stream-position";
            throw new IllegalArgumentException("a " + kind + " gate cannot stop a device");
        }
        return policy;
    }

    /** The clock that times gaps. Default: the system's. */
    public GateBuilder<T> clock(InstantSource clock) {
        this.clock = clock;
        return this;
    }

    public GateBuilder<T> listener(GateListener listener) {
        this.listener = listener;
        return this;
    }

    /** A gate whose handler is a single ordered step. */
    public Gate<T> build(Effect<Event, T> effect) {
        return create(false, event -> effect);
    }

    /** A gate that prepares records in parallel and applies the results in order. */
    public <V> Gate<T> build(Preparation<V> preparation, Effect<V, T> effect) {
        return create(
                true,
                event -> {
                    V value = preparation.prepare(event);
                    return (_, transaction) -> effect.apply(value, transaction);
                });
    }

    private Gate<T> create(boolean hasPreparation, Preparation<Effect<Event, T>> handler) {
        GateSettings settings =
                new GateSettings(
                        mode,
                        bootstrap,
                        gapCapacity,
                        gapTimeout,
                        onGap,
                        onDuplicate,
                        onConflict,
                        onReboot,
                        clock);
        return new Gate<>(store, settings, handler, hasPreparation, new Reporter(listener));
    }
}
