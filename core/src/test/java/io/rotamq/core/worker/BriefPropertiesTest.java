package io.rotamq.core.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import org.junit.jupiter.api.Test;

class BriefPropertiesTest {
    @Test
    void omitsOnlyTheBrokersPositionAndTimeout() {
        byte[] job =
                properties(
                        "stream mine offset mine stream s partition 1 offset 7 key k job-id 9-1-7"
                                + " attempt 1 stream-id 9 ack-timeout-ms 5 rotamq-settle t");

        assertThat(BriefProperties.of(job))
                .isEqualTo(
                        properties(
                                "stream mine offset mine key k job-id 9-1-7 attempt 1"
                                        + " rotamq-settle t"));
    }

    @Test
    void aJobWithoutAnIdKeepsItsPosition() {
        byte[] job = properties("job-id mine stream s partition 1 offset 7 attempt 1 stream-id 9");

        assertThat(BriefProperties.of(job)).isSameAs(job);
    }

    private static byte[] properties(String namesAndValues) {
        return UserProperties.append(Publish.NO_PROPERTIES, namesAndValues.split(" "));
    }
}
