package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No other user can resume or end a session. */
class SessionUserIT {
    private static final int IDENTIFIER_NOT_VALID = 0x85;

    @TempDir Path directory;

    private static ConnectPacket as(String user) {
        return ConnectPacket.v5("laptop").credentials(user, "secret");
    }

    @Test
    void anotherUserIsRefusedAndTheQueueStaysEvenAfterARestart() throws Exception {
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, "")) {
            RawClient ann = broker.client(as("ann").lasting(3_600));
            ann.subscribe("mail", 1);
            assertThat(broker.login(as("bob"))).isEqualTo(IDENTIFIER_NOT_VALID);
            ann.ping().leave();
            RawClient publisher = broker.client(ConnectPacket.v5(""));
            IntStream.range(0, 10).forEach(i -> publisher.publish("mail", "m" + i, 1));
            publisher.leave();

            broker.restart();

            assertThat(broker.login(as("bob"))).isEqualTo(IDENTIFIER_NOT_VALID);
            assertThat(broker.login(as("bob").resume())).isEqualTo(IDENTIFIER_NOT_VALID);
            assertThat(broker.login(ConnectPacket.v5("laptop"))).isEqualTo(IDENTIFIER_NOT_VALID);
            assertThat(broker.login(ConnectPacket.v4("laptop").credentials("bob", "x")))
                    .isEqualTo(2);
            assertThat(broker.run("clients refusals").out()).contains("rotamq clients delete");
            assertThat(broker.client(as("ann").resume().lasting(3_600)).receive(10))
                    .extracting(Received::text)
                    .startsWith("m0")
                    .endsWith("m9");
        }
    }

    @Test
    void deletingTheSessionFreesItsIdentifier() throws Exception {
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, "")) {
            broker.client(as("ann").lasting(3_600)).leave();

            assertThat(broker.run("clients delete --yes laptop").status()).isZero();

            assertThat(broker.login(as("bob"))).isZero();
        }
    }

    @Test
    void aSessionWithoutAUserBelongsToTheFirstWhoResumesIt() throws Exception {
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, "")) {
            broker.client(ConnectPacket.v5("laptop").lasting(3_600)).leave();

            Received connack = broker.open().connect(as("ann").resume().lasting(3_600));

            assertThat(connack.sessionPresent()).isTrue();
            assertThat(broker.login(as("bob"))).isEqualTo(IDENTIFIER_NOT_VALID);
        }
    }
}
