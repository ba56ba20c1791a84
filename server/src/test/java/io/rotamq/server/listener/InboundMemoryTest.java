package io.rotamq.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.listener.buffer.InboundMemory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InboundMemoryTest {
    private final InboundMemory held = new InboundMemory(100_000);

    private final List<String> gone = new ArrayList<>();

    @Test
    void letsThoseGoThatHaveHeldLongest() {
        long first = held.register(() -> gone.add("first"));
        held.register(() -> gone.add("second"));
        held.register(() -> gone.add("third"));
        held.add(100_000);
        held.evictIfOverLimit();
        assertThat(gone).isEmpty();
        held.unregister(first);
        held.add(1);
        held.evictIfOverLimit();
        assertThat(gone).containsExactly("second");
        held.evictIfOverLimit();
        assertThat(gone).as("one after the other").containsExactly("second");
        held.evictionDone();
        assertThat(gone).containsExactly("second", "third");
    }

    @Test
    void doesNotCountSmallPieces() {
        assertThat(InboundMemory.charge(4_096)).isZero();
        assertThat(InboundMemory.charge(65_536)).isEqualTo(65_536);
    }
}
