package io.rotamq.tools.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ArrivalsTest {
    @Test
    void spreadsRandomArrivalsOverAllTopicsWithExponentialGaps() {
        Arrivals arrivals = new Arrivals.Random(new Seed(1));
        double[] gaps = IntStream.range(0, 100_000).mapToDouble(i -> arrivals.gap(0, i)).toArray();

        assertThat(Arrays.stream(gaps).sum()).isCloseTo(100_000, withinPercentage(2));
        assertThat(Arrays.stream(gaps).filter(gap -> gap > 1).count())
                .isCloseTo(36_788, withinPercentage(2));
        assertThat(IntStream.range(0, 1_000).map(i -> arrivals.topic(0, i, 3)).distinct())
                .containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void sendsAllMessagesOfATopicBeforeTheNextAndNumbersThemFromZero() {
        Arrivals arrivals = new Arrivals.Sequential(7);

        assertThat(IntStream.range(0, 7).map(sequence -> arrivals.topic(0, sequence, 3)))
                .containsExactly(0, 0, 0, 1, 1, 2, 2);
        assertThat(IntStream.range(0, 7).map(sequence -> arrivals.numberInTopic(sequence, 3)))
                .containsExactly(0, 1, 2, 0, 1, 0, 1);
    }
}
