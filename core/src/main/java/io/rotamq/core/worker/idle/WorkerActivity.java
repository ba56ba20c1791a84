package io.rotamq.core.worker.idle;

import java.math.BigInteger;
import java.util.List;

/**
 * What one worker did in each of the last seconds: bit N stands for N seconds ago. In a cluster,
 * its own node knows what it holds and each leader what waits for it, so each sets only those bits.
 *
 * @param free it could have started a further job
 * @param busy it could not, and its jobs were slow enough for that to matter
 * @param awaited a job that could have run was waiting for it, in the broker or prefetched
 */
public record WorkerActivity(
        String clientId,
        List<String> keyFilters,
        BigInteger free,
        BigInteger busy,
        BigInteger awaited) {

    static final int SECONDS = 300;

    private static final BigInteger KEPT =
            BigInteger.ONE.shiftLeft(SECONDS).subtract(BigInteger.ONE);

    /** For the present second. */
    public static WorkerActivity sample(
            String clientId, List<String> keyFilters, boolean free, boolean busy, boolean awaited) {
        return new WorkerActivity(clientId, keyFilters, bit(free), bit(busy), bit(awaited));
    }

    /** A leader's part of the present second. */
    public static WorkerActivity awaitedNow(String clientId, List<String> keyFilters) {
        return sample(clientId, keyFilters, false, false, true);
    }

    private static BigInteger bit(boolean set) {
        return set ? BigInteger.ONE : BigInteger.ZERO;
    }

    /** With the key filters of the other. */
    WorkerActivity plus(WorkerActivity other) {
        return new WorkerActivity(
                clientId,
                other.keyFilters,
                free.or(other.free),
                busy.or(other.busy),
                awaited.or(other.awaited));
    }

    /** The same, seen so many seconds later. */
    WorkerActivity after(int seconds) {
        return new WorkerActivity(
                clientId,
                keyFilters,
                free.shiftLeft(seconds).and(KEPT),
                busy.shiftLeft(seconds).and(KEPT),
                awaited.shiftLeft(seconds).and(KEPT));
    }

    boolean isEmpty() {
        return free.signum() == 0 && busy.signum() == 0 && awaited.signum() == 0;
    }
}
