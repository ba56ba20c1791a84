package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.store.Content;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import org.junit.jupiter.api.Test;

class StoreCommandTest {
    @Test
    void theAgeOfAMessageIsToldInWords() {
        assertThat(age(5_000)).isEqualTo("0 minutes 5 seconds old");
        assertThat(age(3_600_000 + 60_000)).isEqualTo("1 hours 1 minutes old");
        assertThat(age(49 * 3_600_000L)).isEqualTo("2 days 1 hours old");
        assertThat(StoreCommand.age(content(Content.UNKNOWN), 0)).isEqualTo("age unknown");
    }

    private static String age(long millis) {
        return StoreCommand.age(content(1_000), 1_000 + millis);
    }

    private static Content content(long arrived) {
        Publish publish =
                new Publish(
                        TopicName.of("t"),
                        new byte[0],
                        1,
                        false,
                        false,
                        0,
                        -1,
                        Publish.NO_PROPERTIES);
        return new Content(publish, "", 1, arrived, Content.NEVER);
    }
}
