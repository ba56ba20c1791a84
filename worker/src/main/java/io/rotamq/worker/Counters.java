package io.rotamq.worker;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** The values of a worker's counters. Thread-safe. */
final class Counters {
    private final Map<WorkerCounter, LongAdder> values = new EnumMap<>(WorkerCounter.class);

    Counters() {
        for (WorkerCounter counter : WorkerCounter.values()) {
            values.put(counter, new LongAdder());
        }
    }

    LongAdder of(WorkerCounter counter) {
        return Objects.requireNonNull(values.get(counter));
    }
}
