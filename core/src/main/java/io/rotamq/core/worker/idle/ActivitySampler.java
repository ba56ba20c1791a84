package io.rotamq.core.worker.idle;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps this node's samples of one group's workers. It takes one when a second of the wall clock
 * begins, so that all nodes look at about the same moment. Owned by the stream's shard.
 */
public final class ActivitySampler {
    private static final int MAX_DEPARTED = 100;

    private final Map<String, WorkerActivity> workers = new LinkedHashMap<>();
    private long sampledSecond;

    public boolean isDue(long wallMillis) {
        return wallMillis / 1_000 != sampledSecond;
    }

    /** A worker may have several samples, each with a part of what is known about it. */
    public void add(long wallMillis, List<WorkerActivity> samples) {
        int elapsed = Math.max(1, secondsUntil(wallMillis));
        sampledSecond = wallMillis / 1_000;
        workers.replaceAll((_, each) -> each.after(elapsed));
        samples.forEach(each -> workers.merge(each.clientId(), each, WorkerActivity::plus));
        workers.values().removeIf(WorkerActivity::isEmpty);
        Set<String> present =
                samples.stream().map(WorkerActivity::clientId).collect(Collectors.toSet());
        if (workers.size() > present.size() + MAX_DEPARTED) {
            workers.keySet().retainAll(present);
        }
    }

    public void clear() {
        workers.clear();
    }

    public List<WorkerActivity> activity(long wallMillis) {
        int elapsed = secondsUntil(wallMillis);
        return workers.values().stream().map(each -> each.after(elapsed)).toList();
    }

    /** The wall clock may jump either way. */
    private int secondsUntil(long wallMillis) {
        return Math.clamp(wallMillis / 1_000 - sampledSecond, 0, WorkerActivity.SECONDS);
    }
}
