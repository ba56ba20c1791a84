package io.rotamq.worker.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StreamPositionTest {
    private static Message message(String... properties) {
        return new Message(
                "t",
                new byte[0],
                Stream.of(properties)
                        .map(p -> p.split("=", 2))
                        .map(p -> Map.entry(p[0], p[1]))
                        .toList());
    }

    @Test
    void readsTheBrokersPropertiesAndNotThePublishers() {
        Message message =
                message(
                        "offset=99",
                        "stream-id=x",
                        "key=y",
                        "partition=-",
                        "partition=2",
                        "offset=7",
                        "key=A",
                        "stream-id=s");
        assertThat(StreamPosition.of(message)).isEqualTo(new StreamPosition("s", 2, 7, "A"));
    }

    @Test
    void namesWhatIsMissingOrMalformed() {
        assertThatThrownBy(() -> StreamPosition.of(message("offset=1")))
                .hasMessageContainingAll("stream-id", "durable group");
        assertThatThrownBy(() ->
                        StreamPosition.of(message("stream-id=s", "partition=0", "offset=x\n")))
                .hasMessageContaining("'offset' is not 0 to")
                .hasMessageNotContaining("\n");
    }

    @Test
    void everyKeyGivesADeviceOfItsOwn() {
        assertThat(
                        Stream.of("", "\n", "\t", "k".repeat(300), "A")
                                .map(key ->
                                        new StreamPosition("s", 0, 1, key)
                                                .event(message())
                                                .device()))
                .doesNotHaveDuplicates()
                .endsWith("A");
    }

    /** Stored checkpoints depend on this number. */
    @Test
    void theGenerationIsADigestOfStreamAndPartition() {
        assertThat(new StreamPosition("s", 0, 1, "A").event(message()).generation())
                .isEqualTo(4362523420348944979L);
    }
}
