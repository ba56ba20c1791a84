package io.rotamq.server.monitoring.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.monitoring.history.GroupLoad.Figures;
import io.rotamq.server.monitoring.history.GroupLoad.Name;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node keeps of its readings, and which backlogs count as growing. */
class HistoryTest {
    private static final Name GROUP = new Name("g", "jobs");

    private final History history = new History(Resolution.FINE);
    private final History day = new History(Resolution.COARSE);
    private long readings;

    @Test
    void keepsTheRatesOfTheLastFifteenMinutes() {
        for (int i = 0; i <= 500; i++) {
            add(Map.of(GROUP, figures(i, 20L * i)));
        }
        assertThat(history.totals())
                .hasSize(180)
                .startsWith(new Point(500, 10, 2, 1, 0, 0.0, null))
                .endsWith(new Point(321, 10, 2, 1, 0, 0.0, null));
        assertThat(history.of(GROUP))
                .hasSize(180)
                .startsWith(new Point(500, 0, 4, 0, 0, 0.0, null));
        assertThat(history.of(new Name("idle", "jobs"))).containsOnly(Point.ZERO);
    }

    @Test
    void aGroupThatEndedAndReturnedHasNoNegativeRate() {
        add(Map.of(GROUP, figures(0, 1_000)));
        add(Map.of(GROUP, figures(0, 5)));
        assertThat(history.of(GROUP)).containsExactly(new Point(0, 0, 1, 0, 0, 0.0, null));
    }

    @Test
    void keepsTheLargestBacklogsAndLeavesAGapForTheOthers() {
        Map<Name, Figures> groups = new HashMap<>();
        for (int i = 1; i <= 1_000; i++) {
            groups.put(new Name("g" + i, "jobs"), figures(i, 0));
        }
        add(groups);
        add(groups);
        assertThat(history.totals()).containsExactly(new Point(500_500, 10, 2, 1, 0, 0.0, null));
        assertThat(history.backlogs(1)).hasSize(200).containsKey(new Name("g801", "jobs"));
        assertThat(history.of(new Name("g800", "jobs"))).hasSize(1).containsOnlyNulls();
    }

    @ParameterizedTest
    @CsvSource({
        "steady growth,    0 1 2 3 4 5 6 7 8 9 10 11,          true",
        "uneven growth,    0 9 5 12 10 25 20 31 30 45 40 50,   true",
        "constant,         9 9 9 9 9 9 9 9 9 9 9 9,            false",
        "fluctuating,      0 50 3 70 0 90 8 60 0 80 5 99,      false",
        "one burst,        0 0 0 0 0 0 0 0 900 900 900 900,    false",
        "draining again,   0 10 20 30 40 50 60 70 80 75 70 65, false",
        "too short,        1 2 3 4 5 6,                        false"
    })
    void onlyABacklogThatKeepsRisingIsGrowing(String name, String sizes, boolean growing) {
        add(Map.of());
        Stream.of(sizes.split(" "))
                .forEach(size -> add(Map.of(GROUP, figures(Long.parseLong(size), 0))));
        List<Long> latest = history.backlogs(Growth.SAMPLES).get(GROUP);
        assertThat(latest != null && Growth.isGrowing(latest)).as(name).isEqualTo(growing);
    }

    @Test
    void keepsOneSampleAMinuteForADayAndTheFiftyBusiestGroups() {
        for (int i = 0; i <= 12 * 1_500 + 5; i++) {
            add(Map.of(GROUP, figures(i, 20L * i)));
        }
        assertThat(day.of(GROUP))
                .hasSize(1_440)
                .startsWith(new Point(12 * 1_500, 0, 4, 0, 0, 0.0, null))
                .endsWith(new Point(12 * 61, 0, 4, 0, 0, 0.0, null));
        assertThat(day.age()).isEqualTo(5);

        Map<Name, Figures> groups = new HashMap<>();
        for (int i = 1; i <= 100; i++) {
            groups.put(new Name("g" + i, "jobs"), figures(i, 0));
        }
        for (int i = 0; i < 12; i++) {
            add(groups);
        }
        assertThat(day.backlogs(1)).hasSize(50).containsKey(new Name("g51", "jobs"));
    }

    @Test
    void keepsFailuresAndTheJobTimeOfAGroupThatWorks() {
        add(Map.of(GROUP, new Figures(0, 0, 0, -1)));
        add(Map.of(GROUP, new Figures(0, 20, 10, 250)));
        add(Map.of(GROUP, new Figures(0, 20, 10, 250)));
        assertThat(history.of(GROUP))
                .containsExactly(Point.ZERO, new Point(0, 0, 4, 0, 0, 2.0, 250.0));
        assertThat(history.totals()).extracting(Point::failed).containsExactly(0.0, 2.0);
    }

    @Test
    void addsThePointsOfTwoNodes() {
        assertThat(new Point(1, 0, 2, 0, 0, 3, 40.0).plus(new Point(1, 0, 2, 0, 0, 1, null)))
                .isEqualTo(new Point(2, 0, 4, 0, 0, 4, 40.0));
    }

    private static Figures figures(long backlog, long delivered) {
        return new Figures(backlog, delivered, 0, -1);
    }

    private void add(Map<Name, Figures> groups) {
        long n = readings++;
        History.Reading reading =
                new History.Reading(n * 5_000_000_000L, 50 * n, 10 * n, 5 * n, 0, groups);
        history.add(reading);
        day.add(reading);
    }
}
