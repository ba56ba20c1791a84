package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes and reads back runtime users, rules, issued certificates and their removals. */
final class SampleAccess {
    /** The directory with the devices' keys and a generated secret. */
    static final String CREDENTIALS = "credentials";

    private static final int NOT_AUTHORIZED = 0x87;

    private final SampleBroker broker;
    private final Path credentials;

    SampleAccess(SampleBroker broker, Path directory) {
        this.broker = broker;
        this.credentials = directory.resolve(CREDENTIALS);
    }

    void fill() throws IOException {
        Files.createDirectory(credentials);
        broker.json("users add --force " + SampleState.USER);
        broker.json("users add removed");
        broker.json("users remove removed");
        broker.json("users add generated --generate --output=" + credentials.resolve("secret"));
        broker.json("acl add # --force --user=" + SampleState.USER);
        broker.json("acl add devices/%u/#");
        broker.json("acl add devices/+/secret --deny --action=subscribe --before=2");
        broker.json("acl add removed/#");
        broker.json("acl remove 4");
        for (String device : List.of("valid", "revoked")) {
            Path output = credentials.resolve(device);
            broker.json("cert issue " + device + " --validity=10000d --output=" + output);
        }
        broker.json("cert revoke revoked");
        broker.json("clients ban client-id intruder --reason=flooding");
    }

    void assertWhole() throws IOException {
        String secret =
                Files.readAllLines(credentials.resolve("secret")).getLast().split(",", 2)[1];
        assertThat(login("a", SampleState.USER, Cli.PASSWORD)).isZero();
        assertThat(login("b", "generated", secret)).isZero();
        assertThat(login("c", "generated", Cli.PASSWORD)).isEqualTo(0x86);
        assertThat(login("d", "removed", Cli.PASSWORD)).isEqualTo(0x86);
        assertThat(login("intruder", "generated", secret)).isEqualTo(0x8A);
        assertThat(broker.json("acl list").findValuesAsString("topic"))
                .containsExactly("#", "devices/+/secret", "devices/%u/#");
        assertThat(broker.json("cert list").findValuesAsString("state"))
                .containsExactlyInAnyOrder("valid", "revoked");
        try (RawClient revoked = device("revoked");
                RawClient valid = device("valid")) {
            assertThat(revoked.tryConnect(ConnectPacket.v5("revoked")).code())
                    .isEqualTo(NOT_AUTHORIZED);
            valid.connect(ConnectPacket.v5("valid"));
            assertThat(subscribe(valid, "devices/valid/commands")).isZero();
            assertThat(List.of("devices/valid/secret", "devices/other/commands", "removed/a"))
                    .allMatch(filter -> subscribe(valid, filter) == NOT_AUTHORIZED);
        }
    }

    private int login(String clientId, String user, String password) throws IOException {
        ConnectPacket connect = ConnectPacket.v5(clientId).credentials(user, password);
        return broker.process().open().tryConnect(connect).code();
    }

    private static int subscribe(RawClient client, String filter) {
        return client.trySubscribe(SubscribePacket.id(1).filter(filter, 0)).codes().getFirst();
    }

    private RawClient device(String name) throws IOException {
        Path files = credentials.resolve(name);
        JdkSslContext tls =
                (JdkSslContext)
                        SslContextBuilder.forClient()
                                .sslProvider(SslProvider.JDK)
                                .trustManager(files.resolve("client-ca.pem").toFile())
                                .keyManager(
                                        files.resolve(name + ".pem").toFile(),
                                        files.resolve(name + ".key").toFile())
                                .build();
        int port = broker.process().port("tls");
        return RawClient.on(tls.context().getSocketFactory().createSocket("127.0.0.1", port));
    }
}
