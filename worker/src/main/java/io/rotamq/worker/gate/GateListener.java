package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;

/**
 * Observes a gate after each commit, from any thread. An exception is logged and changes nothing.
 */
public interface GateListener {
    /** A parked record is reported a second time when it commits. */
    default void onOutcome(Event event, Outcome outcome) {}

    /** A gap timed out. */
    default void onGap(Gap gap) {}

    /** A device was stopped. */
    default void onStop(DeviceKey key, String reason) {}

    /** This record suggests that its device restarted its numbering without a new generation. */
    default void onReboot(Event event) {}
}
