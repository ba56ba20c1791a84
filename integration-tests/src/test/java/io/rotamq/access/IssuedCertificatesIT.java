package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The certificates of {@code rotamq cert}, on a standalone broker. */
@Timeout(120)
class IssuedCertificatesIT {
    private static final ConnectPacket DEVICE = ConnectPacket.v5("pump");

    @TempDir Path directory;

    private RawClient open(ConfiguredBroker broker, String folder) throws IOException {
        Path files = directory.resolve(folder);
        JdkSslContext tls =
                (JdkSslContext)
                        SslContextBuilder.forClient()
                                .sslProvider(SslProvider.JDK)
                                .trustManager(files.resolve("client-ca.pem").toFile())
                                .keyManager(
                                        files.resolve("pump.pem").toFile(),
                                        files.resolve("pump.key").toFile())
                                .build();
        return broker.track(
                RawClient.on(
                        tls.context()
                                .getSocketFactory()
                                .createSocket("127.0.0.1", broker.port("tls"))));
    }

    @Test
    void aLostDeviceIsRevokedForGoodAndItsReplacementGetsIn() throws Exception {
        String settings = Cli.output("cert", "init", "-o", directory.resolve("ca").toString());
        try (ConfiguredBroker broker =
                new ConfiguredBroker(directory, settings.replace("0.0.0.0", "127.0.0.1"))) {
            String issue = "cert issue pump -o " + directory;
            assertThat(broker.run(issue + "/lost").err()).isEmpty();
            assertThat(broker.run(issue + "/lost").err()).contains("nothing is overwritten");
            assertThat(Files.getPosixFilePermissions(directory.resolve("lost/pump.key")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            broker.run("acl add devices/%u/#");
            RawClient lost = open(broker, "lost");
            lost.connect(DEVICE);
            assertThat(RuntimeRulesIT.subscribe(lost, "devices/pump/#")).isZero();
            broker.run("users add pump --generate");
            assertThat(broker.run("users remove pump").err()).contains("rotamq cert revoke");
            lost.ping();

            assertThat(broker.run("cert revoke pump").out()).contains("revoked");

            lost.expectDisconnect(0x87);
            assertThat(broker.json("clients refusals").at("/items/0/remedy").asString())
                    .contains("a new certificate");
            assertThat(broker.run(issue + "/new --validity 7d --json").out())
                    .doesNotContain("PRIVATE KEY");
            broker.restart();
            assertThat(open(broker, "lost").tryConnect(DEVICE).code()).isEqualTo(0x87);
            assertThat(open(broker, "new").tryConnect(DEVICE).code()).isZero();
            assertThat(broker.json("cert list").findValuesAsString("state"))
                    .containsExactly("revoked", "valid");
            assertThat(broker.metric("rotamq_access_certificates_expiring")).isOne();
            assertThat(broker.run("cert revoke other").err()).contains("no such certificate");
        }
    }

    @Test
    void withoutACaTheCommandSaysHowToMakeOneAndLeavesNoFile(@TempDir Path output)
            throws Exception {
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, "storage.enabled: false")) {
            assertThat(broker.run("cert issue pump -o " + output).err())
                    .contains("rotamq cert init");
            assertThat(output).isEmptyDirectory();
        }
    }
}
