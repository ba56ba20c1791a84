package io.rotamq.core.worker;

import io.rotamq.core.memory.budget.MemoryBudget;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a connection has sent for its claim, until a group takes it. Any client can send that, so it
 * has a budget apart from that of messages. Owned by the session's shard.
 */
public final class PendingClaim {
    private static final long MIN_BUDGET = 32 << 20;

    /** For a group's worker. Its unsaved results are far fewer, and no report carries more. */
    private static final long MAX_WORKER_BYTES = 128 << 20;

    /** For a job's name and its entries in the maps. */
    private static final int JOB_BYTES = 192;

    private final MemoryBudget budget;
    private Map<JobName, JobResult> results = new LinkedHashMap<>();
    private long bytes;

    PendingClaim(MemoryBudget budget) {
        this.budget = budget;
    }

    /** The budget of all connections of a node that has so many bytes for messages. */
    public static MemoryBudget budget(long messageMemory) {
        return new MemoryBudget(Math.max(MIN_BUDGET, messageMemory / 4));
    }

    /**
     * Keeps a repeated result; false if there is no room for it.
     *
     * @param joined exempts a group's worker from the quota, since a refusal repeats a finished job
     */
    boolean add(JobName name, JobResult result, boolean joined) {
        long size = JOB_BYTES + size(result.detail()) + size(result.progress());
        if (joined && bytes + size <= MAX_WORKER_BYTES) {
            budget.charge(size);
            bytes += size;
        } else if (!reserve(size)) {
            return false;
        }
        results.put(name, result);
        return true;
    }

    /** Counts a heartbeat that the caller keeps; false if the quota has no room for it. */
    boolean reserve(Heartbeat heartbeat) {
        long size = (long) JOB_BYTES * heartbeat.begun().size();
        for (String progress : heartbeat.progress().values()) {
            size += JOB_BYTES + size(progress);
        }
        return size == 0 || reserve(size);
    }

    private boolean reserve(long size) {
        boolean fits = bytes + size <= budget.quota(bytes, true) && budget.reserve(size);
        bytes += fits ? size : 0;
        return fits;
    }

    private static long size(@Nullable String text) {
        return text == null ? 0 : (long) Character.BYTES * text.length();
    }

    /** The jobs that have a result here. */
    Set<JobName> ended() {
        return results.keySet();
    }

    /** Frees its memory, and returns the results in their order. */
    Map<JobName, JobResult> take() {
        Map<JobName, JobResult> taken = results;
        results = new LinkedHashMap<>();
        budget.release(bytes);
        bytes = 0;
        return taken;
    }
}
