package io.rotamq.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NumbersTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "1000000",
                "+1000000",
                "1_000_000",
                "1,000,000",
                "1.000.000",
                "1\u202F000\u202F000",
                "1e+06",
                "1000000.0",
                " 1000000\u00A0"
            })
    void readsAMillionHoweverItIsWritten(String text) throws Exception {
        assertThat(Numbers.whole(text)).isEqualTo(1_000_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1572864",
                "1,572,864 bytes",
                "1536k",
                "1536 kB",
                "1.5M",
                "1.5Mi",
                "1,5\u00A0MiB",
                "1.572864e+06"
            })
    void sizeUnitsArePowersOf1024(String text) throws Exception {
        assertThat(Numbers.bytes(text)).isEqualTo(1_572_864);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "5400s",
                "5400.0s",
                "90 min",
                "1.5h",
                "1h30m0s",
                "1H30M",
                "1 hour 30 minutes",
                "PT90M",
                "P0DT1H30M",
                "5_400_000ms"
            })
    void readsNinetyMinutesHoweverTheyAreWritten(String text) throws Exception {
        assertThat(Numbers.millis(text)).isEqualTo(5_400_000);
        assertThat(Numbers.duration(text)).hasMinutes(90);
    }

    @ParameterizedTest
    @CsvSource({
        "1.500s, PT1.5S",
        "0.25ms, PT0.00025S",
        "0.30000000000000004s, PT0.3S",
        "30m 1h 30m, PT2H",
        "999999999w, PT167999999832H"
    })
    void readsTheDurationsThatProgramsPrint(String text, Duration expected) throws Exception {
        assertThat(Numbers.duration(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1s", "1e99w", "1M", "1,500s", "14"})
    void refusesADurationThatIsNegativeEndlessOrAmbiguous(String text) {
        assertThatThrownBy(() -> Numbers.duration(text)).isInstanceOf(Numbers.Malformed.class);
    }

    @ParameterizedTest
    @CsvSource({"1kb, 1000", "1MB, 1000000", "1k, 1024", "1.500KiB, 1536", "99.5, 100"})
    void theToolsKilobyteHasAThousandBytes(String text, long expected) throws Exception {
        assertThat(Numbers.siBytes(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1M|ambiguous",
                "1h30|ambiguous",
                "14|has no unit: write 14s, 14m, 14h or 14d",
                "0.5|has no unit",
                "PT30|has no unit",
                "1,500s|ambiguous",
                "3.600|ambiguous",
                "0.4ms|whole number of milliseconds",
                "P1M|not a duration",
                "1m1h|not a duration",
                "1h-30m|not a duration",
                "1e999999999|not a duration",
                "1 2s|not a duration",
                "P|not a duration"
            })
    void doesNotGuessAtADuration(String text, String cause) {
        assertThatThrownBy(() -> Numbers.millis(text)).hasMessageContaining(cause);
    }

    @Test
    void anyTextIsReadOrRefusedWithAMessage() {
        Random random = new Random(1);
        String alphabet = "0011559.,_' +-eEkMiBhmsPTD%/";
        for (int i = 0; i < 20_000; i++) {
            String text =
                    random.ints(random.nextInt(9), 0, alphabet.length())
                            .mapToObj(at -> alphabet.substring(at, at + 1))
                            .collect(Collectors.joining());
            assertThat(
                            Stream.of(
                                    catchThrowable(() -> Numbers.whole(text)),
                                    catchThrowable(() -> Numbers.bytes(text)),
                                    catchThrowable(() -> Numbers.millis(text)),
                                    catchThrowable(() -> Numbers.duration(text)),
                                    catchThrowable(() -> Numbers.siBytes(text)),
                                    catchThrowable(() -> Numbers.rate(text)),
                                    catchThrowable(() -> Numbers.percent(text))))
                    .as(text)
                    .allMatch(thrown -> thrown == null || thrown instanceof Numbers.Malformed);
        }
    }
}
