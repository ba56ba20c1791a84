package io.rotamq.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StringCacheTest {
    private final StringCache vocabulary = new StringCache();

    @Test
    void readsEveryTextAsItIsHoweverManyThereAre() {
        Random random = new Random(2);
        for (int i = 0; i < 20_000; i++) {
            String text = "ä".repeat(random.nextInt(3)) + "word" + random.nextInt(3000);
            byte[] utf8 = ("<" + text + ">").getBytes(StandardCharsets.UTF_8);
            assertThat(vocabulary.text(utf8, 1, utf8.length - 2)).isEqualTo(text);
            assertThat(vocabulary.topic(utf8, 1, utf8.length - 2)).isEqualTo(TopicName.of(text));
        }
    }

    @Test
    void makesATextThatIsKnownOnlyOnce() {
        byte[] utf8 = "$share/workers/a/+/b".getBytes(StandardCharsets.UTF_8);
        String first = vocabulary.text(utf8, 0, utf8.length);
        assertThat(vocabulary.text(utf8.clone(), 0, utf8.length)).isSameAs(first);
        utf8[2] = 'S';
        assertThat(first).isEqualTo("$share/workers/a/+/b");
        assertThat(vocabulary.text(utf8, 0, utf8.length)).isEqualTo("$sSare/workers/a/+/b");
    }

    @Test
    void keepsNoLongTexts() {
        byte[] utf8 = "x".repeat(1000).getBytes(StandardCharsets.UTF_8);
        String first = vocabulary.text(utf8, 0, utf8.length);
        assertThat(vocabulary.text(utf8, 0, utf8.length)).isEqualTo(first).isNotSameAs(first);
        assertThat(vocabulary.topic(utf8, 0, utf8.length)).hasToString(first);
    }

    @Test
    void knowsNoTopicThatIsNone() {
        byte[] utf8 = "a/#".getBytes(StandardCharsets.UTF_8);
        assertThat(vocabulary.topic(utf8, 0, 3)).isNull();
        assertThat(vocabulary.topic(utf8, 0, 3)).isNull();
        assertThat(vocabulary.topic(utf8, 0, 0)).isNull();
    }
}
