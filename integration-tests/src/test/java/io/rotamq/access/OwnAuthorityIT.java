package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rotamq.formats.tls.PemReader;
import io.rotamq.server.cli.Cli;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What OpenSSL and mbedTLS make of the certificates that a broker issues from the operator's CA.
 */
@Timeout(180)
class OwnAuthorityIT {
    /** {@code ca NAME DAYS [OPTIONS]} writes NAME.pem and NAME.key. */
    private static final String OPENSSL =
            """
            ca() {
                name=$1 days=$2; shift 2
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days $days \\
                    -subj /CN=$name -out $name.pem -keyout $name.key "$@"
            }
            """;

    @TempDir private Path directory;
    @AutoClose private ConfiguredBroker broker;

    @Test
    void anIntermediateIsSentAndReturnedWithItsIssuers() throws Exception {
        shell(
                """
                ca root 3000
                ca policy 2000 -CA root.pem -CAkey root.key
                ca issuing 1000 -CA policy.pem -CAkey policy.key
                cat root.pem issuing.pem policy.pem >client-ca.pem; cp issuing.key client-ca.key
                """);
        start("90d", "tls.client-ca: root.pem");
        issue("pump", "out");

        assertThat(subjects("out/pump.pem")).containsExactly("CN=pump", "CN=issuing", "CN=policy");
        shell(publish("root.pem", "out/pump"));
        shell(publish("out/client-ca.pem", "out/pump"));
        assertThat(broker.metric(expiryOf("client-ca"))).isEqualTo(expiry("issuing.pem"));
    }

    @Test
    void anIntermediateThatIsRenewedUnderItsKeyIsUsedAtOnce() throws Exception {
        shell(
                """
                ca root 3000
                ca issuing 200 -CA root.pem -CAkey root.key
                cat issuing.pem root.pem >client-ca.pem; cp issuing.key client-ca.key
                openssl req -x509 -key issuing.key -subj /CN=issuing -days 2500 -CA root.pem -CAkey root.key -out renewed.pem
                """);
        start("90d", "");

        shell("cat renewed.pem >>client-ca.pem");
        broker.restart();

        assertThat(broker.metric(expiryOf("client-ca"))).isEqualTo(expiry("renewed.pem"));
        assertThat(PemReader.certificates(directory.resolve("data/certificates/listener.pem")))
                .endsWith(PemReader.certificates(directory.resolve("renewed.pem")));
    }

    @Test
    void namesThatTheCaMayNotCertifyAreLeftOut() throws Exception {
        shell(
                """
                ca root 3000
                ca issuing 1000 -CA root.pem -CAkey root.key \\
                    -addext 'nameConstraints=permitted;DNS:corp.example,permitted;IP:127.0.0.0/255.0.0.0'
                cat issuing.pem root.pem >client-ca.pem; cp issuing.key client-ca.key
                """);
        start("90d", "");
        issue("pump", "out");

        shell(publish("root.pem", "out/pump"));
        shell(
                """
                pem=data/certificates/listener.pem
                openssl verify -CAfile root.pem -untrusted $pem -verify_hostname mqtt.corp.example $pem
                """);
    }

    @Test
    void aChainThatIsExportedOutOfOrderIsServedInOrder() throws Exception {
        shell(
                """
                ca root 30
                ca issuing 20 -CA root.pem -CAkey root.key
                ca server 10 -CA issuing.pem -CAkey issuing.key -addext subjectAltName=IP:127.0.0.1
                cat root.pem issuing.pem server.pem server.pem >export.pem
                """);

        broker =
                new ConfiguredBroker(
                        directory,
                        "tls: {enabled: true, certificate: export.pem, private-key: server.key}");

        shell("mosquitto_pub -h 127.0.0.1 -t a -n --cafile root.pem -p $PORT");
    }

    @Test
    void aSuccessorThatAlsoSignsNodesIsRefused() throws Exception {
        shell(
                "ca old 30; ca nodes 30; cat old.pem nodes.pem >both.pem; cat old.key nodes.key"
                        + " >both.key");
        String yaml =
                """
                tls.ca: {certificate: both.pem, private-key: both.key}
                tls.client-ca: old.pem
                cluster.ca: {certificate: nodes.pem, private-key: nodes.key}
                """;

        assertThatThrownBy(() -> ConfiguredBroker.configuration(directory, yaml))
                .hasMessageContaining("separate CAs");
    }

    /** The steps of docs/operations/tls.md. */
    @Test
    void replacingTheCaLocksNobodyOut() throws Exception {
        Cli.output("cert", "init", "-o", directory.toString());
        start("40s", "");
        issue("pump", "old");
        String before = publish("old/client-ca.pem", "old/pump");
        String after = publish("new/client-ca.pem", "new/pump");
        Cli.output("cert", "init", "-o", directory.resolve("next").toString());

        shell("cat next/client-ca.pem >>client-ca.pem; cat next/client-ca.key >>client-ca.key");
        issue("pump", "new");
        eventually(after);
        broker.restart();
        shell(before + "; " + after);
        assertThat(broker.run("cert issue valve -o " + directory.resolve("old")).err())
                .contains("client-ca.pem lacks a CA", "valve.ca.pem");
        shell(publish("old/valve.ca.pem", "old/valve"));

        shell("cp next/client-ca.key client-ca.key");
        eventually(publish("next/client-ca.pem", "new/pump"));
        shell(after);

        shell("cp next/client-ca.pem client-ca.pem");
        eventually("! " + publish("new/client-ca.pem", "old/pump"));
        shell(after);
    }

    @Test
    void mbedTlsVerifiesTheBrokerByItsAddressThroughAnIntermediate() throws Exception {
        try (InputStream source = getClass().getResourceAsStream("/devices/mbedtls-device.c")) {
            Files.copy(source, directory.resolve("device.c"));
        }
        shell(
                """
                cc -o device device.c -lmbedtls -lmbedx509 -lmbedcrypto
                ca root 3000
                ca issuing 2000 -CA root.pem -CAkey root.key
                cat issuing.pem root.pem >client-ca.pem; cp issuing.key client-ca.key
                """);
        start("90d", "");
        issue("pump", "out");

        shell("./device localhost $PORT root.pem out/pump.pem out/pump.key");
        shell("./device 127.0.0.1 $PORT root.pem out/pump.pem out/pump.key");
    }

    private void start(String validity, String more) throws Exception {
        String settings =
                """
                tls:
                  enabled: true
                  client-certificate: required
                  reload-interval: 200ms
                  ca: {certificate: client-ca.pem, private-key: client-ca.key, validity: %s, hosts: mqtt.corp.example}
                security: {certificate-identity: cn}
                """
                        .formatted(validity);
        broker = new ConfiguredBroker(directory, settings + more);
    }

    private void issue(String device, String folder) {
        Cli issued = broker.run("cert issue %s -o %s".formatted(device, directory.resolve(folder)));
        assertThat(issued.err()).isEmpty();
    }

    /** A command that succeeds if the device and the broker accept each other. */
    private static String publish(String trusted, String device) {
        return "mosquitto_pub -h 127.0.0.1 -p $PORT -q 1 -t a -n --cafile %s --cert %2$s.pem --key %2$s.key"
                .formatted(trusted, device);
    }

    private static String expiryOf(String certificate) {
        return "rotamq_certificate_expiry_timestamp_seconds{certificate=\"" + certificate + "\"}";
    }

    private double expiry(String file) throws IOException {
        return (double)
                PemReader.certificates(directory.resolve(file))[0]
                        .getNotAfter()
                        .toInstant()
                        .getEpochSecond();
    }

    private String[] subjects(String file) throws IOException {
        return Stream.of(PemReader.certificates(directory.resolve(file)))
                .map(each -> each.getSubjectX500Principal().getName())
                .toArray(String[]::new);
    }

    private void eventually(String commands) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> shell(commands));
    }

    private void shell(String commands) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-ec", OPENSSL + commands)
                        .directory(directory.toFile())
                        .redirectErrorStream(true);
        if (broker != null) {
            builder.environment().put("PORT", String.valueOf(broker.port("tls")));
        }
        Process process = builder.start();
        String output = process.inputReader().readAllAsString();
        assertThat(process.onExit().join().exitValue()).as(commands + "\n" + output).isZero();
    }
}
