package io.rotamq.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What services that were written for EMQX expect of a request, and may answer. */
@Timeout(120)
class HookRequestIT {
    private static final ConnectPacket ANN = ConnectPacket.v5("c").credentials("ann", "hunter2");

    @TempDir Path directory;
    @AutoClose private final HookService service = new HookService();

    HookRequestIT() throws Exception {}

    private ConfiguredBroker broker(String url, String more) throws Exception {
        return new ConfiguredBroker(
                directory, "storage.enabled: false\nsecurity.http.login.url: " + url + "\n" + more);
    }

    @Test
    void aHostNameMayHaveAnUnderscore() throws Exception {
        Path hosts =
                Files.writeString(directory.resolve("hosts"), "127.0.0.1 auth_service localhost\n");
        String url = service.url().replace("127.0.0.1", "auth_service");
        try (BrokerProcess broker =
                        BrokerProcess.start(
                                List.of("env", "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + hosts),
                                directory.resolve("data"),
                                "storage.enabled=false",
                                // A new process loads its HTTP client during the first login.
                                "security.http.timeout=1m",
                                "limits.connect-timeout=1m",
                                "security.http.login.url=" + url + "/login",
                                "security.jwt.jwks-url=" + url + "/keys");
                RawClient client = RawClient.connect(broker.port())) {
            assertThat(client.tryConnect(ANN).code()).isZero();

            await().untilAsserted(() ->
                    assertThat(service.requests)
                            .extracting(each -> each.uri().getPath())
                            .contains("/login", "/keys"));
            assertThat(service.requests.getFirst().headers().getFirst("Host"))
                    .startsWith("auth_service:");
        }
    }

    @Test
    void sendsAHostHeaderOfOnesOwnAndAnIpv6AddressInItsShortForm() throws Exception {
        try (ConfiguredBroker broker =
                broker(
                        service.url(),
                        "security.http.login.headers: ['Host: auth.example']\n"
                                + "mqtt.proxy-protocol: true")) {
            broker.open()
                    .send("PROXY TCP6 2001:db8::7 2001:db8::1 1 1883\r\n".getBytes(US_ASCII))
                    .connect(ANN);

            assertThat(service.requests.getFirst().headers().get("Host"))
                    .containsExactly("auth.example");
            assertThat(service.requests.getFirst().field("peerhost")).isEqualTo("2001:db8::7");
        }
    }

    @Test
    void a204WithALengthAllows() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ConfiguredBroker broker = broker("http://127.0.0.1:" + server.getLocalPort(), "")) {
            RawClient client = broker.open().send(ANN);
            try (Socket call = server.accept()) {
                call.getOutputStream()
                        .write(
                                "HTTP/1.1 204 No Content\r\nContent-Length: 3\r\n\r\n\"\"\n"
                                        .getBytes(US_ASCII));

                assertThat(client.read().code()).isZero();
            }
        }
    }

    @Test
    void aResultThatIsNotUnderstoodLetsNoAnonymousClientIn() throws Exception {
        try (ConfiguredBroker broker = broker(service.url(), "security.allow-anonymous: true")) {
            service.answer(200, "{'result': 'ignore'}");
            assertThat(broker.login(ConnectPacket.v5("a"))).isZero();

            service.answer(200, "{'result': 'DENY'}");

            assertThat(broker.login(ConnectPacket.v5("b"))).isEqualTo(0x87);
        }
    }
}
