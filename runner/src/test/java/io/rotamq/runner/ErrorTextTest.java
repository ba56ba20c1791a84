package io.rotamq.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class ErrorTextTest {
    @Test
    void keepsTheStartOfTheCauseAndTheEndOfTheOutput() {
        assertThat(ErrorText.of("exit status 2", "first\nsecond\n", 64))
                .isEqualTo("exit status 2: first second");
        assertThat(ErrorText.of("exit status 2", "first\nsecond\n", 24))
                .isEqualTo("exit status 2: ...second");
        assertThat(ErrorText.of("HTTP 500 überfüllt", "", 13)).isEqualTo("HTTP 500 ...");
        assertThat(ErrorText.of("exit status 2", " \n", 64)).isEqualTo("exit status 2");
    }

    @Test
    void anyTextBecomesAValidMqttStringWithinTheLimit() {
        Random random = new Random(1);
        int[] awkward = {0, '\n', 0x1B, 0x85, 'é', '€', 0xD800, 0xFFFF, 0xFDD0, 0x1F600, 0x1FFFE};
        for (int round = 0; round < 2_000; round++) {
            int[] points =
                    random.ints(random.nextInt(80), 0, awkward.length)
                            .map(i -> awkward[i])
                            .toArray();
            String text = new String(points, 0, points.length);
            int limit = 32 + random.nextInt(64);

            String error = ErrorText.of(round % 2 == 0 ? text : "status", text, limit);

            assertThat(error.getBytes(UTF_8).length).isLessThanOrEqualTo(limit);
            assertThat(error).matches("(status|[ .:é€😀])*");
        }
    }
}
