package io.rotamq.worker;

import java.util.ArrayDeque;
import java.util.Queue;

/** Sends one connection's acknowledgements in order of arrival [MQTT-4.6.0-2]. Thread-safe. */
final class AckQueue {
    private final Queue<Slot> slots = new ArrayDeque<>();

    /** Registers an arrival, and returns the action that marks it as finished. */
    synchronized Runnable add(Runnable acknowledge) {
        Slot slot = new Slot(acknowledge);
        slots.add(slot);
        return () -> finish(slot);
    }

    private synchronized void finish(Slot slot) {
        slot.finished = true;
        while (!slots.isEmpty() && slots.element().finished) {
            slots.remove().acknowledge.run();
        }
    }

    private static final class Slot {
        final Runnable acknowledge;
        boolean finished;

        Slot(Runnable acknowledge) {
            this.acknowledge = acknowledge;
        }
    }
}
