package io.rotamq.core.plaingroup.strategy;

/**
 * A seeded random number generator, so that simulations repeat. Owned by one shard. It is good
 * enough to spread load, but not cryptographic.
 */
final class SeededRandom {
    private static final long STEP = 0x9E37_79B9_7F4A_7C15L;

    private long state;

    SeededRandom(long seed) {
        state = seed;
    }

    /** A uniformly distributed number from 0 to {@code bound - 1}. */
    int nextInt(int bound) {
        state += STEP;
        return (int) ((Rendezvous.mix(state) >>> Integer.SIZE) * bound >>> Integer.SIZE);
    }

    boolean isAt(long seed) {
        return state == seed;
    }
}
