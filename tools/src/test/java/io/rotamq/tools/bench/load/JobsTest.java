package io.rotamq.tools.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.time.Duration;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobsTest {
    @Test
    void logNormalTimesHaveTheMeanAndALongTail() {
        double[] sorted = Arrays.stream(millis(1)).sorted().toArray();

        assertThat(Arrays.stream(sorted).average().orElseThrow())
                .isCloseTo(200, withinPercentage(2));
        assertThat(sorted[50_000]).isCloseTo(121, withinPercentage(2));
        assertThat(sorted[99_000]).isCloseTo(1_242, withinPercentage(5));
    }

    @Test
    void theSeedDecidesTheTimes() {
        assertThat(millis(1)).isEqualTo(millis(1)).isNotEqualTo(millis(2));
    }

    private static double[] millis(long seed) {
        Jobs jobs = new Jobs(Duration.ofMillis(200), true, new Seed(seed), 1, 0, 1);
        return IntStream.range(0, 100_000)
                .mapToDouble(i -> jobs.nanos(i % 8, i / 8) / 1e6)
                .toArray();
    }
}
