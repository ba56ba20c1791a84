package io.rotamq.server.node.tuning;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemoryMarginTest {
    private static final long MIB = 1 << 20;

    @Test
    void theImageNeedsMoreThan512MiBUnlessItsBuffersAreLowered() {
        assertThat(MemoryMargin.warning(512 * MIB, 256 * MIB, 96 * MIB).orElseThrow())
                .contains("may need 544 MiB", "has 512 MiB");
        assertThat(MemoryMargin.warning(768 * MIB, 384 * MIB, 96 * MIB)).isEmpty();
        assertThat(MemoryMargin.warning(512 * MIB, 180 * MIB, 24 * MIB)).isEmpty();
    }

    @Test
    void buffersLargerThanThisMachineAreNamed() {
        assertThat(MemoryMargin.warning(1L << 50)).isPresent();
    }
}
