package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** Says where a device without a checkpoint starts. The gate never guesses this. */
@FunctionalInterface
public interface Bootstrap {
    /**
     * The first sequence number to apply. If it is empty, records are parked, and the question is
     * repeated with the next record and at the gap timeout.
     */
    OptionalLong nextSequence(DeviceKey key) throws Exception;

    /** Declares that every generation of every device starts at {@code sequence}. */
    static Bootstrap startAt(long sequence) {
        Event.checkSequence(sequence);
        return key -> OptionalLong.of(sequence);
    }

    /** Takes each device's next sequence number from a snapshot. */
    static Bootstrap snapshot(Map<DeviceKey, Long> nextSequences) {
        Map<DeviceKey, Long> copy = new HashMap<>(nextSequences);
        copy.values().forEach(Event::checkSequence);
        return key -> {
            Long next = copy.get(key);
            return next == null ? OptionalLong.empty() : OptionalLong.of(next);
        };
    }
}
