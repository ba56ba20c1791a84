package io.rotamq.running;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.clients.Certificate;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** SIGHUP to a broker process with connected clients. */
@Timeout(180)
class SighupIT {
    private static final String TLS =
            """
            tls: {enabled: true, certificate: cert.pem, private-key: key.pem, reload-interval: 0}
            """;
    private static final String BEFORE =
            """
            log.level: warn
            security: {users-file: old-users, acl: [{topic: old/#}, {topic: jobs}]}
            """;
    private static final String AFTER =
            """
            log.level: info
            security: {users-file: new-users, acl: [{topic: new/#}, {topic: jobs}]}
            sharing.rules: [{share: pool, strategy: failover}]
            mqtt.max-qos: 1
            """;
    private static final String FAILED = "Reload failed, nothing was changed: ";
    private static final String RELOADED = "Reloaded users";

    @TempDir Path directory;

    @Test
    void appliesEverythingOrNothing() throws Exception {
        Certificate first = install(Certificate.make(directory, "first"));
        addUser("old-users", "alice");
        Files.copy(directory.resolve("old-users"), directory.resolve("new-users"));
        addUser("old-users", "bob");
        addUser("new-users", "carol");
        write("rotamq.yaml", TLS + BEFORE);
        try (CliProcess broker = CliProcess.broker(directory, List.of(), "--config=rotamq.yaml")) {
            RawClient alice = broker.client(login("alice"));
            RawClient bob = broker.client(login("bob"));
            alice.subscribe("$share/pool/jobs", 1);
            Cli.output(
                    "groups",
                    "set",
                    "--share=other",
                    "--strategy=sticky",
                    "--admin",
                    broker.adminUrl());
            Certificate second = install(Certificate.make(directory, "second"));
            write("rotamq.yaml", TLS + AFTER);

            for (String name : List.of("rotamq.yaml", "new-users", "key.pem")) {
                String good = Files.readString(directory.resolve(name));
                write(name, "broken");
                assertThat(broker.hangUp(FAILED)).contains(name).doesNotContain("INFO");
                write(name, good);
                assertThat(publish(bob, "old/t")).isEqualTo(0x10);
                assertThat(group(broker)).contains("round_robin_per_group");
                assertThat(connectOverTls(broker, first, "carol")).isEqualTo(0x86);
            }

            assertThat(broker.hangUp(RELOADED))
                    .contains("mqtt.max-qos: the change takes effect at the next restart");
            bob.expectDisconnect(0x87);
            await().until(() -> publish(alice, "old/t") == 0x87);
            assertThat(publish(alice, "new/t")).isEqualTo(0x10);
            assertThat(group(broker)).contains("failover");
            assertThat(Cli.output("groups", "rules", "--admin", broker.adminUrl()))
                    .contains("strategy=sticky");
            assertThat(connectOverTls(broker, second, "carol")).isZero();
            assertThat(broker.stop()).isZero();
        }
    }

    @Test
    void worksUnderNohupAndKeepsAConfigurationThatCameFromAPipe() throws Exception {
        List<String> wrapper =
                List.of(
                        "nohup",
                        "bash",
                        "-c",
                        "exec \"$@\" --config <(echo 'security.acl: [{topic: a}]')",
                        "bash");
        try (CliProcess broker =
                CliProcess.broker(directory, wrapper, "--set=storage.enabled=false")) {
            RawClient connected = broker.client(ConnectPacket.v5("before"));

            broker.hangUp(RELOADED);

            assertThat(publish(connected, "a")).isEqualTo(0x10);
            assertThat(publish(broker.client(ConnectPacket.v5("after")), "b")).isEqualTo(0x87);
        }
    }

    private static int publish(RawClient client, String topic) {
        return client.publish(topic, "m", 1).code();
    }

    private static String group(CliProcess broker) throws IOException {
        return Cli.output("groups", "show", "pool", "jobs", "--admin", broker.adminUrl());
    }

    private static int connectOverTls(CliProcess broker, Certificate trusted, String user)
            throws IOException {
        try (RawClient client =
                RawClient.on(
                        trusted.context()
                                .getSocketFactory()
                                .createSocket("127.0.0.1", broker.port("tls")))) {
            return client.tryConnect(login(user)).code();
        }
    }

    private static ConnectPacket login(String user) {
        return ConnectPacket.v5(user).credentials(user, Cli.PASSWORD);
    }

    private void addUser(String file, String user) {
        Cli.output("passwd", "--iterations=1000", directory.resolve(file).toString(), user);
    }

    private Certificate install(Certificate certificate) throws IOException {
        write("cert.pem", Files.readString(certificate.certificate()));
        write("key.pem", Files.readString(certificate.key()));
        return certificate;
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }
}
