package io.rotamq.worker.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DecoderTest {
    private static Message message(String device, String generation, String sequence) {
        return new Message(
                "meters/m7",
                new byte[0],
                List.of(
                        Map.entry("device", device),
                        Map.entry("generation", generation),
                        Map.entry("sequence", sequence)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "007", "+7", " 7\r\n"})
    void readsOrdinarySpellingsOfANumber(String sequence) throws Exception {
        assertThat(Decoder.userProperties().decode(message("A", "3", sequence)).id())
                .isEqualTo("A/3/7");
        assertThat(Decoder.topicLevel(2).decode(message("A", "3", sequence)).id())
                .isEqualTo("m7/3/7");
    }

    @ParameterizedTest
    @CsvSource({
        "A,0,1.5,is not an integer",
        "A,0,-1,a sequence number is",
        "A,0,9223372036854775807,a sequence number is",
        "A,-1,1,negative generation",
        "'',0,1,1 to 256",
        "a\033b,0,1,unprintable"
    })
    void namesWhatIsWrong(String device, String generation, String sequence, String error) {
        assertThatThrownBy(() ->
                        Decoder.userProperties().decode(message(device, generation, sequence)))
                .hasMessageContaining(error)
                .hasMessageNotContaining("\033");
    }

    @Test
    void namesWhatIsMissing() {
        Message bare = new Message("t", new byte[0], List.of());
        assertThatThrownBy(() -> Decoder.topicLevel(1).decode(bare))
                .hasMessageContaining("'sequence' is missing");
        assertThatThrownBy(() -> Decoder.topicLevel(2).decode(bare))
                .hasMessageContaining("no level 2");
    }
}
