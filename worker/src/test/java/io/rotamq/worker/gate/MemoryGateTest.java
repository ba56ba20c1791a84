package io.rotamq.worker.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.store.Transaction;
import org.junit.jupiter.api.Test;

class MemoryGateTest extends GateContract<Transaction> {
    MemoryGateTest() {
        store = new MemoryStore();
    }

    @Test
    void aFullStoreRefusesInsteadOfForgetting() {
        store = new MemoryStore(1, 1);
        var gate = fromOne().build((event, tx) -> {});
        assertThatThrownBy(() -> offer(gate, 2, 3))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("maxMessages");
        assertThatThrownBy(() -> gate.offer(Event.of("B", 1, "")))
                .hasMessageContaining("maxDevices");
        offer(gate, 1, 4, 3);
        assertThat(gate.count(Outcome.COMMITTED)).isEqualTo(4);
    }
}
