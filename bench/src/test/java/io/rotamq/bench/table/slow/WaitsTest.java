package io.rotamq.bench.table.slow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WaitsTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void theLatencyIsUsualAgainAfterTheLastSlowSecond() {
        Waits waits = oneEachSecond(1_000, 5, 700, 5, 20, 5);

        assertThat(waits.secondsUntil(5, 0, 6 * SECOND)).isEqualTo(3);
        assertThat(waits.between(3 * SECOND, 6 * SECOND).percentile(50)).isEqualTo(5);
        assertThat(waits.longestSeconds()).isEqualTo(1);
    }

    @Test
    void aLatencyThatIsStillHighAtTheEndIsNeverUsualAgain() {
        assertThat(oneEachSecond(5, 5, 1_000).secondsUntil(5, 0, 3 * SECOND)).isNaN();
    }

    private static Waits oneEachSecond(long... millis) {
        return new Waits(
                IntStream.range(0, millis.length)
                        .mapToObj(i ->
                                new Waits.Publish(i * SECOND, i * SECOND + millis[i] * 1_000_000))
                        .toList());
    }
}
