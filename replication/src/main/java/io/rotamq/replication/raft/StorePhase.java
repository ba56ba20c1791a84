package io.rotamq.replication.raft;

import io.rotamq.mqtt.Internal;

/** What a replicated store's content is good for. */
@Internal
public enum StorePhase {
    /** New, or adopted completely: nothing is left to recover. */
    DRAINED('d'),
    /** Partly copied from an unreplicated store. */
    SEEDING('s'),
    ACTIVE('a');

    final byte code;

    StorePhase(char code) {
        this.code = (byte) code;
    }

    static StorePhase of(byte code) {
        for (StorePhase phase : values()) {
            if (phase.code == code) {
                return phase;
            }
        }
        throw new IllegalArgumentException("unknown store phase " + code);
    }
}
