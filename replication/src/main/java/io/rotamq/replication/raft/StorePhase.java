package io.rotamq.replication.raft;

/** What a replicated store's content is good for. */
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
