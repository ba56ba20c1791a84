package io.rotamq.core.stream.cluster;

import io.rotamq.core.port.loop.EventLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Conditions that are awaited for a bounded time. Owned by one shard, which polls it after events
 * and on each tick.
 */
final class Waits {
    private final EventLoop loop;
    private final Set<Wait> waits = new LinkedHashSet<>();
    private long count;

    private record Wait(long number, BooleanSupplier condition, long deadline, Runnable then) {}

    Waits(EventLoop loop) {
        this.loop = loop;
    }

    /** Runs {@code then} when the condition holds or the time is up. */
    void until(BooleanSupplier condition, long millis, Runnable then) {
        if (condition.getAsBoolean()) {
            then.run();
        } else {
            waits.add(new Wait(count++, condition, loop.now() + millis, then));
        }
    }

    void poll() {
        if (waits.isEmpty()) {
            return;
        }
        for (Wait wait : List.copyOf(waits)) {
            if ((wait.condition().getAsBoolean() || loop.now() >= wait.deadline())
                    && waits.remove(wait)) {
                wait.then().run();
            }
        }
    }

    boolean isEmpty() {
        return waits.isEmpty();
    }
}
