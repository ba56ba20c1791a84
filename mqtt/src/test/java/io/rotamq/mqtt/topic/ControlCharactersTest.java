package io.rotamq.mqtt.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ControlCharactersTest {
    @Test
    void findsThe64ControlCharactersAnd66NonCharactersInBytesAndInText() {
        int[] inBytes =
                codePoints()
                        .filter(c -> TopicName.of(topic(c, c % 20)).hasControlCharacters())
                        .toArray();

        assertThat(inBytes)
                .hasSize(64 + 66)
                .contains(1, 0x1F, 0x7F, 0x9F, 0xFDD0, 0xFFFE, 0x10FFFF);
        assertThat(IntStream.of(inBytes)).allMatch(c -> ControlCharacters.occurIn(topic(c, 0)));
        assertThat(ControlCharacters.occurIn("größe/温度/🌡 ~")).isFalse();
    }

    @Test
    void findsOneAtEveryPosition() {
        for (int at = 0; at < 20; at++) {
            for (int c : new int[] {1, 0x1F, 0x7F, 0x85, 0xFFFF}) {
                assertThat(TopicName.of(topic(c, at)).hasControlCharacters()).isTrue();
            }
        }
    }

    private static IntStream codePoints() {
        return IntStream.rangeClosed(1, Character.MAX_CODE_POINT)
                .filter(c -> c != '+' && c != '#' && (c < 0xD800 || c > 0xDFFF));
    }

    private static String topic(int codePoint, int at) {
        return " ".repeat(at) + Character.toString(codePoint) + "~".repeat(19 - at);
    }
}
