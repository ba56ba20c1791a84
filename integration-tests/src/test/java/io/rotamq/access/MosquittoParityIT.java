package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.clients.Certificate;
import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real Mosquitto and RotaMQ with the imported configuration admit and deliver the same. */
class MosquittoParityIT {
    private static final String ACL =
            """
            topic read public/#
            topic write inbox/+
            pattern devices/%u/#
            pattern deny devices/%u/secret
            pattern write status/%c
            pattern read news

            user ann
            topic orders/#
            topic deny orders/secret
            topic read devices/ann/secret
            topic read $share/g/inbox/#
            topic status/%c

            user bob b
            topic read #
            topic deny news
            topic write with space/é
            topic $custom/#

            user ann
            topic write public/+
            """;
    private static final List<String> TOPICS =
            List.of(
                    "public/a",
                    "public/a/b",
                    "inbox/a",
                    "orders",
                    "orders/1",
                    "orders/secret",
                    "devices/ann/a",
                    "devices/ann/secret",
                    "devices/cy/a",
                    "devices/cy/secret",
                    "status/a",
                    "status/c",
                    "news",
                    "with space/é",
                    "$custom/a");
    private static final List<Login> LOGINS =
            List.of(
                    new Login("root", "root", "pw"),
                    new Login("a", "ann", "pw"),
                    new Login("b", "bob b", "pw"),
                    new Login("c", "cy", "pw"),
                    new Login("c+", "cy", "pw"),
                    new Login("d", "d#", "pw"),
                    new Login("guest", null, null),
                    new Login("wrong", "ann", "other"),
                    new Login("none", "ann", null),
                    new Login("unknown", "eve", "pw"));

    @TempDir Path directory;

    private record Login(String id, @Nullable String user, @Nullable String password) {}

    private interface Probe {
        List<String> observe(int port) throws Exception;
    }

    @BeforeEach
    void writePasswords() throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("passwd"), "root:pw\nann:pw\nbob b:pw\ncy:pw\nd#:pw\n");
        assertThat(new ProcessBuilder("mosquitto_passwd", "-U", file.toString()).start().waitFor())
                .isZero();
    }

    @Test
    void usersPatternsAndDenials() throws Exception {
        assertThat(
                        compare(
                                "allow_anonymous true\npassword_file passwd\n" + acl(ACL),
                                MosquittoParityIT::matrix))
                .contains(
                        "wrong refused",
                        "a got orders/1 from root",
                        "guest got public/a from a",
                        "c got retained news",
                        "root got status/c from c")
                .doesNotContain(
                        "a got orders/secret from root",
                        "c got public/a from root",
                        "c+ got news from root");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "allow_anonymous true",
                "password_file passwd",
                "allow_anonymous true\nacl_file /dev/null"
            })
    void defaultsAndAnEmptyAcl(String options) throws Exception {
        assertThat(compare(options, MosquittoParityIT::matrix)).isNotEmpty();
    }

    @Test
    void seededAcls() throws Exception {
        for (int seed = 0; seed < (Boolean.getBoolean("rotamq.full") ? 30 : 2); seed++) {
            compare(
                    "allow_anonymous true\npassword_file passwd\n"
                            + acl(randomAcl(new Random(seed))),
                    MosquittoParityIT::matrix);
        }
    }

    @Test
    void aShareGroupGetsTheTopicsThatItsMemberMayRead() throws Exception {
        Probe shared =
                port -> {
                    try (RawClient root = RawClient.connect(port);
                            RawClient ann = RawClient.connect(port)) {
                        admits(root, LOGINS.get(0));
                        admits(ann, LOGINS.get(1));
                        ann.trySubscribe(
                                SubscribePacket.id(1)
                                        .filter("$share/g/inbox/#", 0)
                                        .filter("$share/g/orders/1", 0));
                        TOPICS.forEach(topic -> root.publish(topic, "root", 1));
                        return drain(ann).stream().map(Received::topic).toList();
                    }
                };

        assertThat(compare("password_file passwd\n" + acl(ACL), shared))
                .containsExactly("orders/1");
    }

    @Test
    void aClientCertificateDoesNotReplaceThePassword() throws Exception {
        Certificate certificate = Certificate.make(directory, "localhost");
        String options =
                "password_file passwd\nrequire_certificate true\ncafile %1$s\ncertfile %1$s\nkeyfile %2$s"
                        .formatted(certificate.certificate(), certificate.key());
        JdkSslContext tls =
                (JdkSslContext)
                        SslContextBuilder.forClient()
                                .sslProvider(SslProvider.JDK)
                                .trustManager(certificate.certificate().toFile())
                                .keyManager(
                                        certificate.certificate().toFile(),
                                        certificate.key().toFile())
                                .build();
        Probe logins =
                port -> {
                    List<String> admitted = new ArrayList<>();
                    for (Login login : LOGINS) {
                        try (RawClient client =
                                RawClient.on(
                                        tls.context()
                                                .getSocketFactory()
                                                .createSocket("localhost", port))) {
                            admitted.add(login.id() + " " + admits(client, login));
                        }
                    }
                    return admitted;
                };

        assertThat(compare(options, logins)).contains("a true", "guest false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"use_identity_as_username", "use_subject_as_username"})
    void aCertificateNamesItsUserUnlessItIsRevoked(String option) throws Exception {
        TestCa ca = new TestCa(directory);
        ca.issue("d1", "/O=Fleet/serialNumber=7/CN=d1/emailAddress=d1@example.com");
        ca.issue("gone", "/CN=gone");
        ca.revoke("gone");
        String subject = "emailAddress=d1@example.com,CN=d1,serialNumber=7,O=Fleet";
        String options =
                ("require_certificate true\n"
                                + "cafile %1$s/ca.pem\n"
                                + "crlfile %1$s/crl.pem\n"
                                + "certfile %1$s/server.pem\n"
                                + "keyfile %1$s/server.key\n"
                                + "%2$s true\n")
                        .formatted(directory, option);
        Probe names =
                port -> {
                    List<String> seen = new ArrayList<>();
                    try (RawClient device = ca.open(port, "d1")) {
                        admits(device, LOGINS.getFirst());
                        Stream.of("d1", subject, "root")
                                .filter(name ->
                                        device.publish(
                                                                PublishPacket.of(
                                                                                "devices/" + name,
                                                                                "")
                                                                        .qos(1, 1))
                                                        .code()
                                                < 0x80)
                                .forEach(seen::add);
                    }
                    try (RawClient revoked = ca.open(port, "gone")) {
                        seen.add(admits(revoked, LOGINS.getFirst()) ? "admitted" : "refused");
                    } catch (IOException | RuntimeException | AssertionError inHandshake) {
                        seen.add("refused");
                    }
                    return seen;
                };

        assertThat(compare(options + acl("pattern devices/%u\n"), names))
                .containsExactly(option.contains("identity") ? "d1" : subject, "refused");
    }

    @Test
    void theUserNameReplacesTheClientIdentifier() throws Exception {
        Probe identifiers =
                port -> {
                    try (RawClient guest = RawClient.connect(port);
                            RawClient first = RawClient.connect(port);
                            RawClient second = RawClient.connect(port)) {
                        first.connect(ConnectPacket.v5("one").lasting(60).credentials("ann", "pw"));
                        ConnectPacket other =
                                ConnectPacket.v5("two").resume().credentials("ann", "pw");
                        return List.of(
                                "guest " + admits(guest, new Login("guest", null, null)),
                                "resumed " + second.connect(other).sessionPresent());
                    }
                };

        assertThat(
                        compare(
                                "use_username_as_clientid true\n"
                                        + "allow_anonymous true\n"
                                        + "password_file passwd",
                                identifiers))
                .containsExactly("guest false", "resumed true");
    }

    private static String randomAcl(Random random) {
        StringBuilder acl = new StringBuilder();
        for (int i = 0; i < 40; i++) {
            if (i % 8 == 7) {
                acl.append("user ").append(pick(random, "ann", "bob b", "cy", "d#")).append('\n');
            }
            boolean pattern = random.nextInt(3) == 0;
            String[] levels = TOPICS.get(random.nextInt(TOPICS.size())).split("/", -1);
            int level = random.nextInt(levels.length);
            levels[level] =
                    pattern ? pick(random, "%u", "%c", "+") : pick(random, levels[level], "+", "#");
            acl.append(pattern ? "pattern " : "topic ")
                    .append(pick(random, "read ", "write ", "readwrite ", "deny "))
                    .append(String.join("/", levels).replaceAll("#.*", "#"))
                    .append('\n');
        }
        return acl.toString();
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String acl(String rules) throws IOException {
        return "acl_file "
                + Files.writeString(
                        directory.resolve("acl"), rules + "user root\ntopic #\ntopic $custom/#\n");
    }

    /** Returns what both brokers did. */
    private List<String> compare(String options, Probe probe) throws Exception {
        int port = FreePort.take();
        Path conf =
                Files.writeString(
                        directory.resolve("mosquitto.conf"),
                        "user root\npersistence false\nset_tcp_nodelay true\nlistener %d 127.0.0.1\n%s\n"
                                .formatted(port, options));
        List<String> expected;
        try (var _ = SystemServer.start(directory, port, "mosquitto", "-c", conf.toString())) {
            expected = probe.observe(port);
        }
        Cli.output("import", "mosquitto", conf.toString(), "-o", directory.toString(), "--force");
        Path yaml = directory.resolve("rotamq.yaml");
        List<Assignment> local =
                Stream.of("mqtt.port=0", "tls.port=0", "node.shards=1")
                        .map(Assignment::set)
                        .toList();
        Broker broker =
                Broker.start(ConfigurationReader.read(yaml, Map.of(), local).configuration());
        try {
            assertThat(broker.endpoints()).hasSize(1);
            assertThat(probe.observe(broker.endpoints().getFirst().port()))
                    .as(Files.readString(yaml))
                    .isEqualTo(expected);
        } finally {
            broker.stop();
        }
        return expected;
    }

    /**
     * Everybody subscribes to everything and publishes to every topic, then fetches the retained
     * messages.
     */
    private static List<String> matrix(int port) {
        List<String> seen = new ArrayList<>();
        Map<String, RawClient> clients = new LinkedHashMap<>();
        for (Login login : LOGINS) {
            RawClient client = RawClient.connect(port);
            if (admits(client, login)) {
                clients.put(login.id(), client);
                subscribeToAll(client);
            } else {
                seen.add(login.id() + " refused");
                client.close();
            }
        }
        clients.forEach((id, client) -> {
            for (String topic : TOPICS) {
                int code = client.publish(PublishPacket.of(topic, id).qos(1, 1).retain()).code();
                seen.add(id + (code < 0x80 ? " published " : " was denied ") + topic);
            }
        });
        clients.forEach((id, client) -> {
            subscribeToAll(client);
            for (Received message : drain(client)) {
                seen.add(
                        id
                                + " got "
                                + (message.retain()
                                        ? "retained " + message.topic()
                                        : message.topic() + " from " + message.text()));
            }
        });
        clients.values().forEach(RawClient::close);
        return seen.stream().sorted().toList();
    }

    private static void subscribeToAll(RawClient client) {
        client.subscribe(SubscribePacket.id(1).filter("#", 0).filter("$custom/#", 0));
    }

    private static boolean admits(RawClient client, Login login) {
        return client.tryConnect(
                                ConnectPacket.v5(login.id())
                                        .credentials(login.user(), login.password()))
                        .code()
                == 0;
    }

    /** Both brokers run on one thread here, so a PINGRESP follows all earlier deliveries. */
    private static List<Received> drain(RawClient client) {
        client.send("c0 00");
        return Stream.generate(client::read)
                .takeWhile(packet -> packet.type() != Type.PINGRESP)
                .toList();
    }
}
