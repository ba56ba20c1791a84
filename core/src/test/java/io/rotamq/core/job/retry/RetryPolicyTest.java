package io.rotamq.core.job.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.RetryPolicy;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryPolicyTest {
    @Test
    void retriesTwiceAtOnceAndThenDoublesTheDelayUpToAMinute() {
        assertThat(IntStream.rangeClosed(1, 9).mapToLong(RetryPolicy.DEFAULTS::delayAfter))
                .containsExactly(0L, 0L, 1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 32_000L, 60_000L);
        assertThat(RetryPolicy.DEFAULTS.delayAfter(Integer.MAX_VALUE)).isEqualTo(60_000);
        assertThat(RetryPolicy.DEFAULTS.isExhausted(Integer.MAX_VALUE)).isFalse();
    }

    @Test
    void limitedAttemptsBackOffEarlierAndEnd() {
        RetryPolicy policy = new RetryPolicy(0, 3, 60_000, null);
        assertThat(policy.delayAfter(1)).isZero();
        assertThat(policy.delayAfter(2)).isEqualTo(1_000);
        assertThat(policy.isExhausted(2)).isFalse();
        assertThat(policy.isExhausted(3)).isTrue();
    }
}
