package io.rotamq.tools.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerAddressTest {
    @ParameterizedTest
    @CsvSource({
        "localhost, localhost, 1883",
        "127.0.0.1:65535, 127.0.0.1, 65535",
        "[::1]:1884, ::1, 1884",
        "my_broker:1/, my_broker, 1"
    })
    void parsesHostAndPort(String text, String host, int port) {
        assertThat(BrokerAddress.parse(text, 1883)).isEqualTo(new BrokerAddress(host, port));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ":1883",
                "host:",
                "host:0",
                "host:65536",
                "host:99999999999",
                "::1",
                "ws://host",
                "user:secret@host"
            })
    void refusesOtherFormsWithoutEchoingThem(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> BrokerAddress.parse(text, 1883))
                .withMessageContaining("must be")
                .withMessageNotContaining("secret");
    }
}
