package io.rotamq.tools.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ArrivalsTest {
    @Test
    void sendsAllMessagesOfATopicBeforeTheNextAndNumbersThemFromZero() {
        Arrivals arrivals = new Arrivals.Sequential(7);

        assertThat(IntStream.range(0, 7).map(sequence -> arrivals.topic(0, sequence, 3)))
                .containsExactly(0, 0, 0, 1, 1, 2, 2);
        assertThat(IntStream.range(0, 7).map(sequence -> arrivals.numberInTopic(sequence, 3)))
                .containsExactly(0, 1, 2, 0, 1, 0, 1);
    }
}
