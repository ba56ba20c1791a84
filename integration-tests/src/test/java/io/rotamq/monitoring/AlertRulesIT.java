package io.rotamq.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The shipped alert rules, evaluated by Prometheus' own tool. */
class AlertRulesIT {
    private static final String CASES = "src/test/resources/monitoring/";

    @Test
    @Timeout(120)
    void eachAlertFiresAndEnds() throws Exception {
        evaluate("alerts-test.yaml");
    }

    @Test
    @Timeout(300)
    @Tag("full") // evaluates every rule for two days
    void aNodeIsDownForAsLongAsItDoesNotAnswer() throws Exception {
        evaluate("long-outage-test.yaml");
    }

    private static void evaluate(String file) throws Exception {
        Process promtool =
                new ProcessBuilder("promtool", "test", "rules", CASES + file)
                        .redirectErrorStream(true)
                        .start();
        String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
    }
}
