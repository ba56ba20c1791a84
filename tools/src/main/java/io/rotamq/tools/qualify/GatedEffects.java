package io.rotamq.tools.qualify;

import io.rotamq.tools.qualify.scenario.EventId;
import io.rotamq.tools.qualify.scenario.ReceivedPublish;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.Outcome;
import io.rotamq.worker.store.MemoryStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The effects of a check's workers, committed through one gate of the worker library. */
final class GatedEffects {
    private final List<EventId> committed = new ArrayList<>();
    private final Map<EventId, ReceivedPublish> firstOffered = new HashMap<>();
    private final Gate<?> gate =
            Gate.ordered(new MemoryStore(), Bootstrap.startAt(1)).build((event, _) -> apply(event));

    /** Prepares a delivery, offers it to the gate and acknowledges it. */
    void process(ReceivedPublish delivery) {
        delivery.prepared();
        offer(delivery);
        delivery.acknowledge();
    }

    void offer(ReceivedPublish delivery) {
        EventId id = delivery.event();
        firstOffered.putIfAbsent(id, delivery);
        Outcome outcome = gate.offer(Event.of(id.device(), id.sequence(), id.toString()));
        if (outcome != Outcome.COMMITTED) {
            delivery.notCommitted(outcome);
        }
    }

    /** A live view of the committed records, in commit order. */
    List<EventId> committed() {
        return Collections.unmodifiableList(committed);
    }

    private void apply(Event event) {
        EventId id = new EventId(event.device(), event.sequence());
        committed.add(id);
        Objects.requireNonNull(firstOffered.get(id)).committed();
    }
}
