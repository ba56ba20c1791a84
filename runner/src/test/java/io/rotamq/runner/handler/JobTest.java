package io.rotamq.runner.handler;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2028-02-29T23:58:07.089Z",
                "1970-01-01T00:00:00.000Z",
                "2026-12-30T13:27:37Z",
                "2026-12-30T13:27:37+01:00"
            })
    void readsItsTimeAsTheJdkDoes(String time) {
        assertThat(new Job(new byte[0], Map.of("time", time), null, 0).time())
                .isEqualTo(Instant.parse(time));
    }
}
