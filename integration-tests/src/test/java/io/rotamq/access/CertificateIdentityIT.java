package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client certificate names its device, directly and behind HAProxy. */
@Timeout(120)
class CertificateIdentityIT {
    private static final String YAML =
            """
            storage.enabled: false
            tls: {enabled: true, certificate: server.pem, private-key: server.key, client-ca: ca.pem, client-certificate: optional}
            security.crl-file: crl.pem
            security.acl: [{topic: "devices/%u/#"}]
            security.certificate-identity: cn
            """;

    @TempDir static Path directory;
    private static TestCa ca;
    @AutoClose private static ConfiguredBroker broker;

    @BeforeAll
    static void start() throws Exception {
        ca = new TestCa(directory);
        ca.issue("d1", "/O=Fleet/CN=d1/emailAddress=d1@example.com");
        ca.issue("d2", "/CN=d2");
        ca.issue("nameless", "/O=Fleet");
        broker = new ConfiguredBroker(directory, YAML);
    }

    @BeforeEach
    void reset() throws Exception {
        broker.reload(YAML);
    }

    private static RawClient open(String certificate) throws IOException {
        return broker.track(ca.open(broker.port("tls"), certificate));
    }

    private static RawClient device(String certificate, String clientId) throws IOException {
        RawClient client = open(certificate);
        client.connect(ConnectPacket.v5(clientId));
        return client;
    }

    private static int subscribe(RawClient client, String filter) {
        return client.trySubscribe(SubscribePacket.id(1).filter(filter, 0)).code();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cn|d1",
                "subject|emailAddress=d1@example.com,CN=d1,O=Fleet",
                "san-dns|d1.example",
                "san-uri|urn:device:d1"
            })
    void theCertificateGivesTheUserWhateverConnectSays(String part, String user) throws Exception {
        broker.reload(YAML.replace(": cn", ": " + part));
        RawClient client = open("d1");
        client.connect(ConnectPacket.v5(part).credentials("d2", "anything"));

        assertThat(subscribe(client, "devices/" + user + "/#")).isZero();
        assertThat(subscribe(client, "devices/d2/#")).isEqualTo(0x87);
        assertThat(broker.json("clients show " + part).path("login").asString())
                .isEqualTo("certificate");
    }

    @Test
    void aNameCannotBeClaimedWithoutItsCertificate() throws Exception {
        broker.reload(YAML + "security.allow-anonymous: true");
        ConnectPacket claim = ConnectPacket.v5("claim").credentials("d1", "x");

        assertThat(open("").tryConnect(claim).code()).isEqualTo(0x86);
        assertThat(broker.login(claim)).isEqualTo(0x86);
        assertThat(open("nameless").tryConnect(claim).code()).isEqualTo(0x87);
    }

    @ParameterizedTest
    @CsvSource({"plus, \\+, devices/+/x", "hash, #, devices/#", "slash, d1\\/x, devices/d1/x/#"})
    void aNameWithALevelOrWildcardWidensNoRule(String file, String name, String filter)
            throws Exception {
        ca.issue(file, "/CN=" + name);

        assertThat(subscribe(device(file, file), filter)).isEqualTo(0x87);
    }

    @Test
    void aDeviceCannotTakeOverAnothersSession() throws Exception {
        broker.reload(YAML + "security.client-id: '%u:*'");
        ca.issue("star", "/CN=*");
        RawClient owner = device("d1", "d1:main");

        assertThat(open("d2").tryConnect(ConnectPacket.v5("d1:main")).code()).isEqualTo(0x85);
        assertThat(open("star").tryConnect(ConnectPacket.v5("d1:main")).code()).isEqualTo(0x85);
        assertThat(open("d2").tryConnect(ConnectPacket.v5("xd2:main")).code()).isEqualTo(0x85);
        assertThat(owner.ping().isOpen()).isTrue();
    }

    @Test
    void aRevokedDeviceIsDisconnectedAndCannotResumeItsTlsSession() throws Exception {
        ca.issue("stolen", "/CN=stolen");
        RawClient stolen = device("stolen", "stolen");
        RawClient other = device("d2", "bystander");

        ca.revoke("stolen");

        stolen.expectDisconnect(0x87);
        assertThat(open("stolen").tryConnect(ConnectPacket.v5("stolen")).code()).isEqualTo(0x87);
        assertThat(other.ping().isOpen()).isTrue();
    }

    @Test
    void aLoginServiceDecidesOnTheCertificatesName() throws Exception {
        try (HookService service = new HookService()) {
            broker.reload(YAML + "security.http.login.url: " + service.url());
            service.answer(200, "{'result': 'allow', 'acl': {'sub': ['cn/${cert_common_name}']}}");
            RawClient client = open("d1");
            client.connect(ConnectPacket.v5("asked").credentials("d2", "x"));

            assertThat(service.requests.getFirst().field("username")).isEqualTo("d1");
            assertThat(subscribe(client, "cn/d1")).isZero();
            service.answer(403, "");
            assertThat(open("d2").tryConnect(ConnectPacket.v5("declined")).code()).isEqualTo(0x87);
        }
    }

    @Test
    void aListMayFollowItsCaCertificateButMustBeWhole() throws Exception {
        String list = Files.readString(directory.resolve("crl.pem"));
        String yaml = YAML.replace("crl.pem", "lists.pem");
        Files.writeString(
                directory.resolve("lists.pem"),
                (Files.readString(directory.resolve("ca.pem")) + list).replace("\n", "\r\n"));
        broker.reload(yaml);
        assertThat(open("d1").tryConnect(ConnectPacket.v5("listed")).code()).isZero();

        Files.writeString(directory.resolve("lists.pem"), list + list.substring(0, 100));
        assertThatThrownBy(() -> broker.reload(yaml))
                .hasMessageContaining("revocation list 2 is incomplete");
    }

    @Test
    void aFileThatIsNoRevocationListIsRefused() {
        assertThatThrownBy(() -> broker.reload(YAML.replace("crl.pem", "ca.key")))
                .hasMessageContaining("ca.key: not a certificate revocation list");
    }

    @ParameterizedTest
    @CsvSource({"true, d1, 0", "true, '', 134", "true, server2, 134", "false, d1, 134"})
    void aProxyNamesTheDeviceOnlyIfTrustedAndItVerifiedTheCertificate(
            boolean trusted, String certificate, int code, @TempDir Path other) throws Exception {
        if (certificate.equals("server2")) {
            new TestCa(other); // a foreign CA with the same name
            Files.copy(other.resolve("server.pem"), directory.resolve("server2.pem"));
            Files.copy(other.resolve("server.key"), directory.resolve("server2.key"));
        }
        String yaml =
                """
                storage.enabled: false
                mqtt: {proxy-protocol: true, proxy-certificate: %s}
                security: {certificate-identity: cn, allow-anonymous: true, client-id: "%%u"}
                """
                        .formatted(trusted);
        int port = FreePort.take();
        try (ConfiguredBroker behind = new ConfiguredBroker(other, yaml);
                var _ = haproxy(port, behind.port("mqtt"));
                RawClient client = ca.open(port, certificate)) {
            assertThat(client.tryConnect(ConnectPacket.v5("d1").credentials("claimed", "x")).code())
                    .isEqualTo(code);
        }
    }

    @Test
    void aRevokedIntermediateCaRevokesDevicesThatDoNotSendIt(@TempDir Path other) throws Exception {
        TestCa root = new TestCa(other);
        root.intermediate("factory").issue("leaf", "/CN=leaf");
        joinWithFactory(other, "ca.pem");
        joinWithFactory(other, "crl.pem");
        String yaml = YAML.replace("ca.pem", "all-ca.pem").replace("crl.pem", "all-crl.pem");
        try (ConfiguredBroker own = new ConfiguredBroker(other, yaml)) {
            RawClient device = own.track(root.open(own.port("tls"), "factory/leaf"));
            device.connect(ConnectPacket.v5("leaf"));

            root.revoke("factory/ca");
            joinWithFactory(other, "crl.pem");
            own.reload(yaml);

            device.expectDisconnect(0x87);
            RawClient again = own.track(root.open(own.port("tls"), "factory/leaf"));
            assertThat(again.tryConnect(ConnectPacket.v5("leaf")).code()).isEqualTo(0x87);
        }
    }

    private static void joinWithFactory(Path root, String file) throws IOException {
        Files.writeString(
                root.resolve("all-" + file),
                Files.readString(root.resolve(file))
                        + Files.readString(root.resolve("factory").resolve(file)));
    }

    @Test
    void whatAServiceAllowedStaysWithItsCertificateOverARestart(@TempDir Path other)
            throws Exception {
        TestCa own = new TestCa(other);
        own.issue("a", "/CN=a");
        own.issue("b", "/CN=b");
        String tls = YAML.lines().filter(line -> line.startsWith("tls:")).findFirst().orElseThrow();
        ConnectPacket nameless = ConnectPacket.v5("a").lasting(600).resume();
        try (HookService service = new HookService();
                ConfiguredBroker stored =
                        new ConfiguredBroker(
                                other, tls + "\nsecurity.http.authorize.url: " + service.url())) {
            RawClient first = stored.track(own.open(stored.port("tls"), "a"));
            first.connect(nameless);
            first.subscribe("private/a", 1);
            List<Integer> kept = new ArrayList<>();

            for (String certificate : List.of("a", "b")) {
                stored.restart();
                stored.track(own.open(stored.port("tls"), certificate)).connect(nameless);
                kept.add(stored.json("clients show a").path("subscriptions").size());
            }

            assertThat(kept).containsExactly(1, 0);
        }
    }

    private static SystemServer haproxy(int port, int backend) throws IOException {
        Files.writeString(
                directory.resolve("bundle.pem"),
                Files.readString(directory.resolve("server.pem"))
                        + Files.readString(directory.resolve("server.key")));
        Files.writeString(
                directory.resolve("haproxy.cfg"),
                """
                global
                    maxconn 20
                listen mqtt
                    mode tcp
                    bind 127.0.0.1:%d ssl crt bundle.pem ca-file ca.pem verify optional crt-ignore-err all ca-ignore-err all
                    timeout connect 30s
                    timeout client 1h
                    timeout server 1h
                    server rotamq 127.0.0.1:%d send-proxy-v2-ssl-cn
                """
                        .formatted(port, backend));
        return SystemServer.start(directory, port, "haproxy", "-db", "-f", "haproxy.cfg");
    }

    @Test
    void aHookCanBeSentTheWholeCertificate() throws Exception {
        try (HookService service = new HookService()) {
            broker.reload(
                    YAML
                            + "\nsecurity.http.login: {url: '%s', body: '{\"pem\": \"${cert_pem}\"}'}"
                                    .formatted(service.url()));

            device("d1", "whole");

            assertThat(service.requests.getFirst().field("pem"))
                    .isEqualTo(
                            Files.readString(directory.resolve("d1.pem"))
                                    .replaceAll("-----.*-----|\\s", ""));
        }
    }
}
