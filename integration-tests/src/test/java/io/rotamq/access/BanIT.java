package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bans on one node. */
@Timeout(120)
class BanIT {
    @TempDir static Path directory;
    @AutoClose private static ConfiguredBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new ConfiguredBroker(directory, "storage.enabled: true");
    }

    @ParameterizedTest
    @CsvSource({"client-id d1", "user ann", "address 127.0.0.1", "address 127.9.9.9/8"})
    void aBanDisconnectsAndRefusesUntilItIsLiftedAndKeepsTheSession(String subject) {
        ConnectPacket device = ConnectPacket.v5("d1").lasting(60).resume().credentials("ann", "x");
        RawClient connected = broker.client(device);

        assertThat(broker.run("clients ban " + subject).status()).isZero();

        connected.expectDisconnect(0x87);
        assertThat(broker.login(device)).isEqualTo(0x8A);
        assertThat(broker.login(ConnectPacket.v4("d1").credentials("ann", "x"))).isEqualTo(5);
        assertThat(broker.run("clients unban " + subject).status()).isZero();
        assertThat(broker.open().connect(device).sessionPresent()).isTrue();
        assertThat(broker.run("clients unban " + subject).err()).contains("is not banned");
    }

    @Test
    void aBanOutlastsARestartAndConcernsNobodyElse() throws Exception {
        broker.run("clients ban client-id runaway --for 1d --reason flooding");
        broker.run("clients ban address 2001:db8::/32");

        broker.restart();

        assertThat(broker.login(ConnectPacket.v5("runaway"))).isEqualTo(0x8A);
        assertThat(broker.login(ConnectPacket.v5("other").credentials("runaway", "x"))).isZero();
        assertThat(broker.run("clients bans").out()).contains("runaway", "flooding", "2001:db8:");
    }

    @Test
    void warnsThatAnAsteriskIsNoWildcard() {
        assertThat(broker.run("clients ban client-id sensor-*").err())
                .contains("names match exactly");
        assertThat(broker.run("clients ban client-id sensor-1").err()).isEmpty();
    }

    @Test
    void aBanIsExtendedButNotShortened() {
        assertThat(broker.run("clients ban client-id d1 --for 1h").status()).isZero();
        assertThat(broker.run("clients ban client-id d1").status()).isZero();

        Cli shorter = broker.run("clients ban client-id d1 --for 2s");

        assertThat(shorter.status()).isNotZero();
        assertThat(shorter.err()).contains("until it is lifted", "clients unban");
        assertThat(broker.json("clients bans").at("/items/0/until").isNull()).isTrue();
        broker.run("clients unban client-id d1");
        assertThat(broker.run("clients ban client-id d1 --for 2s").status()).isZero();
    }

    @Test
    void aBanEndsAtItsTime() {
        assertThat(broker.run("clients ban client-id brief --for 1s").out())
                .startsWith("Banned the client-id brief until 2");

        await().until(() -> broker.login(ConnectPacket.v5("brief")) == 0);
        assertThat(broker.run("clients bans").out()).doesNotContain("brief");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topic a|client-id, user, address",
                "address localhost|IP address",
                "address 10.1|IP address",
                "address 10.0.0.1:1883|without a port",
                "address 10.0.0.0/33|range",
                "user a --for soon|duration"
            })
    void refusesABanThatCannotWork(String arguments, String cause) {
        Cli result = broker.run("clients ban " + arguments);

        assertThat(result.status()).isNotZero();
        assertThat(result.err()).contains(cause);
    }

    @Test
    void aDamagedFileStopsTheStartInsteadOfLiftingTheBans(@TempDir Path other) throws Exception {
        Files.writeString(
                Files.createDirectory(other.resolve("data")).resolve("bans.json"), "{\"bans\": [");

        assertThatThrownBy(() -> new ConfiguredBroker(other, "log.level: info"))
                .hasMessageContaining("bans.json: not a list of bans");
    }
}
