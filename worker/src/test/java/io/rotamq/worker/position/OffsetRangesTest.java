package io.rotamq.worker.position;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.position.Offsets.Match;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OffsetRangesTest {
    private static final long TIME = 1_000;

    private OffsetRanges ranges = new OffsetRanges(new byte[0]);

    private void add(long... offsets) {
        LongStream.of(offsets).forEach(offset -> ranges.add(Event.of("A", offset, ""), TIME));
        ranges = new OffsetRanges(ranges.toBytes());
    }

    private Match match(long offset, long time) {
        return ranges.match(Event.of("A", offset, ""), time);
    }

    @Test
    void keepsItsStoredForm() {
        add(3, 4, 5, 300);
        assertThat(HexFormat.of().formatHex(ranges.toBytes())).isEqualTo("02e8070303a60201");
    }

    @Test
    void findsAnOvertakenOffsetHoweverManyFollow() {
        add(LongStream.range(5, 100_000).filter(offset -> offset != 7).toArray());
        assertThat(LongStream.of(4, 6, 7, 8, 100_000).mapToObj(offset -> match(offset, TIME)))
                .containsExactly(
                        Match.FORGOTTEN, Match.COPY, Match.OVERTAKEN, Match.COPY, Match.NEW);
        add(7);
        assertThat(match(7, TIME)).isEqualTo(Match.COPY);
    }

    @Test
    void doesNotTakeForgottenOffsetsForOvertakenOnes() {
        add(LongStream.range(0, 100).map(i -> 3 * i).toArray());
        add(298, 299, 1);
        assertThat(match(30, TIME)).isEqualTo(Match.FORGOTTEN);
    }

    @Test
    void followsABrokerWhoseDiskWasRolledBack() {
        add(0, 1, 2, 3, 4, 9);
        assertThat(match(2, TIME + 1)).isEqualTo(Match.NEW);
        ranges.add(Event.of("A", 2, ""), TIME + 1);
        assertThat(match(3, TIME + 1)).isEqualTo(Match.NEW);
        assertThat(match(1, TIME)).isEqualTo(Match.COPY);
    }

    @Test
    void holdsExactlyTheOffsetsThatWereAddedInAnyOrder() {
        Random random = new Random(1);
        for (int run = 0; run < 200; run++) {
            ranges = new OffsetRanges(new byte[0]);
            TreeSet<Long> expected = new TreeSet<>(List.of(0L));
            add(0);
            for (int i = random.nextInt(80); i > 0; i--) {
                long offset = random.nextInt(60);
                expected.add(offset);
                add(offset);
            }

            assertThat(LongStream.range(0, 70).filter(ranges::contains))
                    .containsExactlyElementsOf(expected);
            assertThat(ranges.next()).isEqualTo(expected.last() + 1);
        }
    }
}
