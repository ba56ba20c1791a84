package io.rotamq.core.connection.ratelimit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenBucketTest {
    @Test
    void allowsOnePeriodsAmountAtOnceHoweverLongItWasIdle() {
        TokenBucket bucket = new TokenBucket(new Rate(4, 1_024));
        for (long now : new long[] {-5_000, 0, 1_000_000}) {
            assertThat(bucket.take(3, now)).isZero();
            assertThat(bucket.take(1, now)).isZero();
            assertThat(bucket.take(1, now)).isEqualTo(256);
            assertThat(bucket.take(1, now + 56)).isEqualTo(456);
        }
    }

    @ParameterizedTest
    @CsvSource({"100, 1000, 1100", "5, 10000, 10", "10, 10, 10250", "50000, 1000, 550000"})
    void aClientThatWaitsAsToldGetsItsBurstAndItsRate(long amount, long period, long inTenSeconds) {
        TokenBucket bucket = new TokenBucket(new Rate(amount, period));
        long taken = 0;
        for (long now = 0; now < 10_000; now += bucket.take(1, now)) {
            taken++;
        }
        assertThat(taken).isBetween(inTenSeconds - 1, inTenSeconds + 1);
    }
}
