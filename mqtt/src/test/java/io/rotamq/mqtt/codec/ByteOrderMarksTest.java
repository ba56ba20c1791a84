package io.rotamq.mqtt.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.mqtt.UserProperties;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ByteOrderMarksTest {

    /** A payload format, a Response Topic and Correlation Data, which always has the mark. */
    private static byte[] properties(String inResponseTopic, String inUserProperty) {
        return UserProperties.append(
                HexFormat.of().parseHex("0101" + "080003" + inResponseTopic + "090003efbbbf"),
                inUserProperty + "name",
                "a" + inUserProperty + inUserProperty);
    }

    @Test
    void areReplacedInEveryStringOfACopyAndNotInCorrelationData() {
        byte[] shared = properties("efbbbf", "\uFEFF");

        assertThat(UserProperties.withoutByteOrderMarks(shared))
                .isEqualTo(properties("efb790", "\uFDD0"));
        assertThat(shared).isEqualTo(properties("efbbbf", "\uFEFF"));
    }

    @Test
    void propertiesWithoutOneAreNotCopied() {
        byte[] plain = properties("616263", "\uFFFD");

        assertThat(UserProperties.withoutByteOrderMarks(plain)).isSameAs(plain);
    }
}
