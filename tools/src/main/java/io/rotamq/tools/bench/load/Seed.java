package io.rotamq.tools.bench.load;

import java.util.SplittableRandom;

/**
 * Derives random values from a message's identity. Publishers and all groups thus agree on them
 * without sharing state, and a run with the same seed repeats them.
 */
public record Seed(long value) {
    private static final long MULTIPLIER = 0xD1342543DE82EF95L;

    /** The values that a message has, which are independent of each other. */
    enum Purpose {
        TOPIC(1),
        GAP(2),
        JOB_TIME(3);

        private final int salt;

        Purpose(int salt) {
            this.salt = salt;
        }
    }

    SplittableRandom random(Purpose purpose, int publisher, int sequence) {
        long message = (long) publisher << Integer.SIZE | sequence;
        return new SplittableRandom((value * 4 + purpose.salt) * MULTIPLIER + message);
    }
}
