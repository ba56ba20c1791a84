package io.rotamq.server.listener.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class BurstAllowanceTest {
    private final BurstAllowance burst = new BurstAllowance(1_000, 0);

    @Test
    void endsForGoodAtSixteenTimesTheBuffer() {
        assertThat(burst.allows(16_000, 0)).isTrue();
        assertThat(burst.allows(16_001, 0)).isFalse();
        assertThat(burst.allows(2_000, 0)).isFalse();
        assertThat(burst.granted()).isEqualTo(16_000);
    }

    @Test
    void endsAfterFiveSeconds() {
        assertThat(burst.allows(2_000, Duration.ofSeconds(5).toNanos())).isTrue();
        assertThat(burst.allows(2_000, Duration.ofSeconds(6).toNanos())).isFalse();
    }
}
