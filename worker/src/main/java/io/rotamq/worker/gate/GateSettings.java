package io.rotamq.worker.gate;

import java.time.Duration;
import java.time.InstantSource;

/** A gate's policies, as {@link GateBuilder} describes them. */
record GateSettings(
        Mode mode,
        Bootstrap bootstrap,
        int gapCapacity,
        Duration gapTimeout,
        GapProcedure onGap,
        CopyPolicy onDuplicate,
        CopyPolicy onConflict,
        RebootPolicy onReboot,
        InstantSource clock) {
    enum Mode {
        ORDERED,
        LATEST_STATE,
        STREAM_POSITION
    }

    boolean usesPositions() {
        return mode == Mode.STREAM_POSITION;
    }

    CopyPolicy onCopy(Outcome kind) {
        return kind == Outcome.CONFLICT ? onConflict : onDuplicate;
    }
}
