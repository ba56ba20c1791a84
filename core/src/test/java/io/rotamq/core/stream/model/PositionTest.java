package io.rotamq.core.stream.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PositionTest {
    private static final long NOW = Instant.parse("2026-12-26T12:00:00Z").toEpochMilli();

    @ParameterizedTest
    @CsvSource({
        "2026-12-26 09:02, 2026-12-26T09:02:00Z",
        "2026-12-26 9:02, 2026-12-26T09:02:00Z",
        "2026-12-26, 2026-12-26T00:00:00Z",
        "2026-12-26T09:02:03+0000, 2026-12-26T09:02:03Z",
        "2026-12-26 09:02:03 -0130, 2026-12-26T10:32:03Z",
        "2026-12-26 09:02:03.250+01, 2026-12-26T08:02:03.250Z",
        "time:2026-12-26t09:02:03+01:00, 2026-12-26T08:02:03Z",
        "2026-12-26t09:02z, 2026-12-26T09:02:00Z",
        "2026-12-26 09:02 UTC, 2026-12-26T09:02:00Z",
        "2026-07-01 09:02 Europe/Berlin, 2026-07-01T07:02:00Z",
        "+10000-01-01T00:00:00Z, +10000-01-01T00:00:00Z",
        "1h, 2026-12-26T11:00:00Z",
        "1h30m ago, 2026-12-26T10:30:00Z",
        "7d, 2026-12-19T12:00:00Z",
        "250ms, 2026-12-26T11:59:59.750Z",
        "999999999w, 1970-01-01T00:00:00Z",
        "2026, 2026"
    })
    void readsEverydayTimesInUtcUnlessTheyNameAZone(String text, String meaning) {
        Position position = Position.parse(text).orElseThrow();

        assertThat(Position.absolute(position, NOW)).hasToString(meaning);
        assertThat(Position.parse(meaning)).contains(Position.absolute(position, NOW));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ago",
                "1y",
                "1M",
                "-1h",
                "09:02",
                "26.12.2026",
                "2026-02-30",
                "2026-12-26 25:00",
                "2026-12-26T09:02:00 0100",
                "2026-12-26 09:02 Mars/Olympus",
                "+999999999-01-01"
            })
    void refusesWhatIsAmbiguousOrImpossible(String text) {
        assertThat(Position.parse(text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "15:29, 2026-12-26T15:29:00Z",
        "9:02:03 +01:00, 2026-12-26T08:02:03Z",
        "00:30 Pacific/Auckland, 2026-12-26T11:30:00Z",
        "25:00, ",
        "09:02 Mars/Olympus, "
    })
    void aTimeWithoutADateMeansTodayInItsZone(String text, @Nullable String meaning) {
        assertThat(Position.parse(text, NOW).map(Position::toString).orElse(null))
                .isEqualTo(meaning);
    }
}
