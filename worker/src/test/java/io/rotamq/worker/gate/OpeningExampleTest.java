package io.rotamq.worker.gate;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class OpeningExampleTest {
    @Test
    void aNaiveConsumerAppliesA2FirstAndTheGateCommitsB1A1A2() {
        List<Event> arrivals =
                List.of(Event.of("A", 2, "A2"), Event.of("B", 1, "B1"), Event.of("A", 1, "A1"));
        List<String> applied = new ArrayList<>();
        Consumer<Event> handler = event -> applied.add(event.text());

        arrivals.forEach(handler);
        assertThat(applied).containsExactly("A2", "B1", "A1");

        applied.clear();
        var gate =
                Gate.ordered(new MemoryStore(), Bootstrap.startAt(1))
                        .build((event, tx) -> handler.accept(event));
        arrivals.forEach(gate::offer);
        assertThat(applied).containsExactly("B1", "A1", "A2");
    }
}
