package io.rotamq.core.durablegroup.keys;

import io.rotamq.core.durablegroup.memory.ReadAhead;
import java.util.List;
import java.util.Map;

/** Compares what a partition has counted with its keys' queues. Runs only with assertions. */
public final class KeyInvariants {
    private KeyInvariants() {}

    /**
     * What the dispatcher has counted.
     *
     * @param delayed the delayed keys that are in memory
     * @param readAhead the bytes that it has charged
     * @param undeferred how many unfinished offsets must be in a queue at least
     */
    public record Counts(
            int inFlight, int suspended, int delayed, long readAhead, long undeferred) {}

    /** Throws an {@link AssertionError}, or returns true. */
    public static boolean hold(
            Map<String, KeyQueue> keys,
            List<AvailableKeys> available,
            DeferredRecords deferred,
            Counts counts) {
        deferred.check(keys);
        assert count(keys, KeyQueue.State.NEW) == 0;
        assert count(keys, KeyQueue.State.IN_FLIGHT) == counts.inFlight();
        assert count(keys, KeyQueue.State.SUSPENDED) == counts.suspended();
        assert count(keys, KeyQueue.State.DELAYED) == counts.delayed();
        assert count(keys, KeyQueue.State.AVAILABLE)
                == available.stream().mapToInt(AvailableKeys::total).sum();
        long offsets = 0;
        long bytes = deferred.bytes() + (long) counts.suspended() * ReadAhead.ENTRY_BYTES;
        for (KeyQueue queue : keys.values()) {
            assert !queue.exempt || queue.state() == KeyQueue.State.DELAYED : queue.key;
            offsets += 1 + queue.queued();
            bytes += queue.exempt ? 0 : ReadAhead.bytesOf(queue.key);
            bytes += (long) queue.queued() * ReadAhead.OFFSET_BYTES;
        }
        assert bytes == counts.readAhead() : bytes + " bytes are charged as " + counts.readAhead();
        assert offsets >= counts.undeferred() : "an unfinished record is in no queue or gap";
        return true;
    }

    private static long count(Map<String, KeyQueue> keys, KeyQueue.State state) {
        return keys.values().stream().filter(queue -> queue.state() == state).count();
    }
}
