package io.rotamq.core.stream.gate;

import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GateFigure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Releases what a key has parked before its new generation begins, within one admission. A device
 * that has restarted will not send the missing numbers, and its old records must not come last.
 */
final class Reboots {
    private final GateState state;
    private final Sequencer sequencer;
    private final Consumer<Callback<Boolean>> commitSoFar;

    /** The generations that may have parked records, by key; those that were stored come first. */
    private final Map<String, SequencedSet<Checkpoint>> waiting = new HashMap<>();

    Reboots(GateState state, Sequencer sequencer, Consumer<Callback<Boolean>> commitSoFar) {
        this.state = state;
        this.sequencer = sequencer;
        this.commitSoFar = commitSoFar;
    }

    /**
     * Finds the waiting generations of the keys that begin one.
     *
     * @param read the admission's checkpoints that were not in memory, by name
     */
    void load(Map<String, Checkpoint> read, Callback<Boolean> then) {
        for (Checkpoint each : read.values()) {
            if (each.next() == Checkpoint.UNKNOWN) {
                waiting.put(each.key(), new LinkedHashSet<>());
            }
        }
        if (waiting.isEmpty() || state.totals.get(GateFigure.WAITING_KEYS) == 0) {
            then.done(true);
            return;
        }
        Callback.<String, List<String>>all(
                List.copyOf(waiting.keySet()),
                state.checkpoints::findWaiting,
                then.after(names ->
                        state.checkpoints.get(
                                names.stream().flatMap(List::stream).toList(),
                                then.after(found -> loaded(found.values(), read, then)))));
    }

    private void loaded(
            Collection<Checkpoint> found, Map<String, Checkpoint> read, Callback<Boolean> then) {
        List<Checkpoint> oldestFirst = new ArrayList<>(found);
        oldestFirst.sort((one, other) -> Long.compare(one.since, other.since));
        // One that was read twice must stay one object.
        oldestFirst.forEach(each -> decided(read.getOrDefault(each.name, each)));
        then.done(true);
    }

    /** Notes a checkpoint that may have parked a record. */
    void decided(Checkpoint checkpoint) {
        if (checkpoint.parked() > 0 && !waiting.isEmpty()) {
            SequencedSet<Checkpoint> ofKey = waiting.get(checkpoint.key());
            if (ofKey != null) {
                ofKey.add(checkpoint);
            }
        }
    }

    /**
     * Makes way for a record, if it is the first of its generation.
     *
     * @return false if that takes a read or a commit; only then it calls {@code later}, after which
     *     it is to be asked again
     */
    boolean makeWayFor(Checkpoint checkpoint, Callback<Boolean> later) {
        SequencedSet<Checkpoint> earlier =
                checkpoint.next() == Checkpoint.UNKNOWN ? waiting.get(checkpoint.key()) : null;
        while (earlier != null && !earlier.isEmpty()) {
            Checkpoint old = earlier.getFirst();
            if (old.parked() == 0) {
                earlier.removeFirst();
            } else if (!sequencer.release(old, old.lastParked(), later)) {
                return false;
            } else if (old.parked() > 0) {
                commitSoFar.accept(later);
                return false;
            }
        }
        return true;
    }
}
