package io.rotamq.core.worker.idle;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rule for the advice to give up the affinity. A second counts if a worker was free while a job
 * waited for a busy one with the same key filters. The advice is due while the last five minutes
 * have a minute with ten such seconds, so once given it stays for at least four.
 */
public final class IdleWorkers {
    private static final int MINUTE = 60;
    private static final int ENOUGH_SECONDS = 10;

    private IdleWorkers() {}

    /**
     * The seconds that count, of the last five minutes; 0 unless the advice is due.
     *
     * @param parts from all nodes
     */
    public static int seconds(List<WorkerActivity> parts) {
        BigInteger seconds = idleBesideJobs(parts);
        int inMinute = 0;
        for (int ago = 0; ago < seconds.bitLength(); ago++) {
            inMinute += seconds.testBit(ago) ? 1 : 0;
            inMinute -= ago >= MINUTE && seconds.testBit(ago - MINUTE) ? 1 : 0;
            if (inMinute >= ENOUGH_SECONDS) {
                return seconds.bitCount();
            }
        }
        return 0;
    }

    private static BigInteger idleBesideJobs(List<WorkerActivity> parts) {
        Map<String, WorkerActivity> workers = new HashMap<>();
        parts.forEach(each -> workers.merge(each.clientId(), each, WorkerActivity::plus));
        Map<Set<String>, BigInteger> idle = new HashMap<>();
        for (WorkerActivity each : workers.values()) {
            // A free worker whose own next job is on its way is not idle.
            idle.merge(
                    Set.copyOf(each.keyFilters()),
                    each.free().andNot(each.awaited()),
                    BigInteger::or);
        }
        BigInteger seconds = BigInteger.ZERO;
        for (WorkerActivity each : workers.values()) {
            BigInteger others = idle.getOrDefault(Set.copyOf(each.keyFilters()), BigInteger.ZERO);
            seconds = seconds.or(each.busy().and(each.awaited()).and(others));
        }
        return seconds;
    }
}
