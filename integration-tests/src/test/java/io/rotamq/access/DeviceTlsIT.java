package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The TLS habits of small devices, played by {@code openssl s_client}. The brokers are processes,
 * because a JVM fixes its TLS algorithms at their first use.
 */
@Timeout(120)
class DeviceTlsIT {
    private static final String PAYLOAD = "x".repeat(20_000);

    @TempDir private static Path directory;
    @AutoClose private static BrokerProcess open;
    @AutoClose private static BrokerProcess mutual;

    @BeforeAll
    static void start() throws Exception {
        shell(
                """
                echo secret > password
                openssl req -x509 -newkey rsa:2048 -passout file:password -keyout server.key -out server.pem -subj /CN=s -addext subjectAltName=IP:127.0.0.1
                openssl ecparam -genkey -name prime256v1 | openssl ec -aes128 -passout file:password -out device.key
                openssl req -x509 -key device.key -passin file:password -out device.pem -subj /CN=d
                """);
        open =
                start(
                        "tls.client-certificate=none",
                        BrokerProcess.ADMINISTERED,
                        "admin.port=0",
                        "admin.tls.enabled=true");
        mutual =
                start(
                        "tls.client-certificate=required",
                        "tls.client-ca=" + directory.resolve("device.pem"));
    }

    private static BrokerProcess start(String... more) throws IOException {
        List<String> tls =
                List.of(
                        "tls.enabled=true",
                        "tls.port=0",
                        "tls.certificate=" + directory.resolve("server.pem"),
                        "tls.private-key=" + directory.resolve("server.key"),
                        "tls.private-key-password=secret");
        return BrokerProcess.start(
                directory.resolve(Fresh.id()),
                Commands.of(tls, List.of(more)).toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-tls1_2 -cipher AES128-SHA:DHE-RSA-AES128-SHA",
                "-tls1_2 -cipher AES256-SHA",
                "-tls1_2 -cipher AES128-GCM-SHA256",
                "-tls1_2 -cipher ECDHE-RSA-AES128-SHA",
                "-tls1_2 -cipher ECDHE:@SECLEVEL=0 -sigalgs RSA+SHA1:ECDSA+SHA256",
                "-tls1_2 -maxfraglen 512",
                "-tls1_3 -maxfraglen 512",
                "-tls1_3 -ciphersuites TLS_CHACHA20_POLY1305_SHA256",
                "-tls1_3 -groups X448",
                "-noservername",
                "-servername mqtt_broker",
                "-servername broker.example.",
                "-alpn mqtt"
            })
    void aDeviceIsServedWithAndWithoutClientCertificates(String habit) throws Exception {
        assertThat(echoes(open, habit)).as("without").isTrue();
        assertThat(echoes(mutual, habit)).as("with").isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_2 -no_ticket", "-tls1_3"})
    void aSessionIsResumedWithItsSmallRecords(String habit) throws Exception {
        for (BrokerProcess broker : List.of(open, mutual)) {
            String options = habit + " -maxfraglen 1024";
            assertThat(echoes(broker, options + " -sess_out session")).isTrue();
            assertThat(echoes(broker, options + " -sess_in session -msg -msgfile trace")).isTrue();
            assertThat(shell("grep -c ', Certificate$' trace || true")).isEqualTo("0\n");
            assertThat(
                            shell(
                                    "openssl s_client -tlsextdebug "
                                            + client(broker, options)
                                            + " </dev/null"))
                    .contains("max fragment length");
        }
    }

    @Test
    void theListOfCiphersNarrowsTheOffer() throws Exception {
        try (BrokerProcess narrow =
                start(
                        "tls.ciphers=ECDHE-RSA-AES256-GCM-SHA384:TLS_AES_128_GCM_SHA256:AES256-SHA",
                        BrokerProcess.ADMINISTERED,
                        "admin.port=0",
                        "admin.tls.enabled=true")) {
            assertThat(echoes(narrow, "-tls1_2 -cipher AES256-SHA")).isTrue();
            assertThat(adminAccepts(narrow, "-cipher AES256-SHA")).isFalse();
            assertThat(echoes(narrow, "-tls1_2")).isTrue();
            assertThat(echoes(narrow, "-tls1_3")).isTrue();
            assertThat(echoes(narrow, "-tls1_2 -cipher AES128-SHA")).isFalse();
            assertThat(echoes(narrow, "-tls1_3 -ciphersuites TLS_AES_256_GCM_SHA384")).isFalse();
        }
    }

    @Test
    void theAdminPortMakesNoAllowanceForOldDevices() throws Exception {
        assertThat(adminAccepts(open, "-cipher ECDHE:@SECLEVEL=0 -sigalgs RSA+SHA256")).isTrue();
        assertThat(adminAccepts(open, "-cipher ECDHE:@SECLEVEL=0 -sigalgs RSA+SHA1")).isFalse();
        assertThat(adminAccepts(open, "-cipher kRSA")).isFalse();
    }

    /** This JVM has the runtime's own policy, which is the measure. */
    @Test
    void outgoingConnectionsMakeNoAllowanceForOldDevices() throws Exception {
        try (ServerSocket keys = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                BrokerProcess _ =
                        start(
                                "security.http.timeout=1m",
                                "security.jwt.jwks-url=https://127.0.0.1:" + keys.getLocalPort())) {
            keys.setSoTimeout(60_000);
            try (Socket connection = keys.accept()) {
                ClientHello sent = ClientHello.read(connection.getInputStream());
                ClientHello usual = ClientHello.ofThisRuntime();
                assertThat(sent.suites()).isEqualTo(usual.suites());
                assertThat(sent.signatures()).isNotEmpty().isEqualTo(usual.signatures());
            }
        }
    }

    @Test
    void aToolOpensAnEncryptedSec1Key() {
        String line =
                "bench conn --connections 1 --hold 0 127.0.0.1:%d --ca-file %2$s/server.pem --cert %2$s/device.pem --key %2$s/device.key --key-password-file %2$s/password"
                        .formatted(mutual.port("tls"), directory);
        Cli result = Cli.run(line.split(" "));
        assertThat(result.status()).as(result.err()).isZero();
    }

    private static boolean adminAccepts(BrokerProcess broker, String options) throws IOException {
        return shell(
                        "openssl s_client -tls1_2 -connect 127.0.0.1:%d %s </dev/null && echo ACCEPTED || true"
                                .formatted(broker.port("admin"), options))
                .contains("ACCEPTED");
    }

    private static String client(BrokerProcess broker, String options) {
        return "-cert device.pem -key device.key -pass file:password -connect 127.0.0.1:"
                + broker.port("tls")
                + " "
                + options;
    }

    /** Whether a message that needs several records comes back whole. */
    private static boolean echoes(BrokerProcess broker, String options) throws Exception {
        Process device =
                new ProcessBuilder(
                                ("openssl s_client -quiet " + client(broker, options)).split(" "))
                        .directory(directory.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            String topic = Fresh.id();
            OutputStream out = device.getOutputStream();
            out.write(ConnectPacket.v5(topic).encode());
            out.write(SubscribePacket.id(1).filter(topic, 0).encode(5));
            out.write(PublishPacket.of(topic, PAYLOAD).encode(5));
            out.flush();
            String head =
                    new String(
                            device.getInputStream().readNBytes(PAYLOAD.length()),
                            StandardCharsets.ISO_8859_1);
            if (head.length() < PAYLOAD.length()) {
                return false;
            }
            out.write(new byte[] {(byte) 0xE0, 0}); // DISCONNECT
            out.flush();
            return (head + device.inputReader(StandardCharsets.ISO_8859_1).readAllAsString())
                    .endsWith(PAYLOAD);
        } catch (IOException handshakeFailed) {
            return false;
        } finally {
            device.destroy();
        }
    }

    private static String shell(String commands) throws IOException {
        Process process =
                new ProcessBuilder("sh", "-ec", commands)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = process.inputReader(StandardCharsets.ISO_8859_1).readAllAsString();
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output;
    }
}
