package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code rotamq import mosquitto} makes of bridges. A semicolon ends a line. */
class ImportBridgesIT {
    private static final String BRIDGE = "connection up;address far;clientid edge;topic a/#;";

    @TempDir Path directory;

    @Test
    void writesOutMosquittosDefaults() throws IOException {
        assertThat(run(BRIDGE).out()).contains("Every line was carried over");

        assertThat(yaml())
                .endsWith(
                        """
                        bridges:
                          - name: up
                            addresses: ["mqtt://far:1883"]
                            client-id: edge
                            protocol: 3.1.1
                            max-inflight: 20
                            reconnect: {min-delay: 5s, max-delay: 30s}
                            notification:
                              topic: "$SYS/broker/connection/edge/state"
                            topics:
                              - {pattern: "a/#", direction: out, qos: 0}
                        """);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    addresses a:1 ::1:2 [::2]:3 # three | ["mqtt://a:1", "mqtt://[::1]:2", "mqtt://[::2]:3"]
                    try_private false | bridge-bit: false
                    cleansession true | clean-start: true
                    bridge_outgoing_retain false | outgoing-retain: false
                    keepalive_interval 1 | keep-alive: 5
                    restart_timeout 20 | min-delay: 20s, max-delay: 20s
                    restart_timeout 2 90 | min-delay: 2s, max-delay: 90s
                    restart_timeout 5 30 60 | min-delay: 5s, max-delay: 30s
                    max_inflight_messages 2 | '    max-inflight: 2'
                    max_inflight_messages 0 | '    max-inflight: 10000'
                    notifications_local_only true | local-only: true
                    bridge_tls_use_os_certs true | mqtts://far:1883
                    bridge_tls_use_os_certs true;bridge_insecure true | verify-hostname: false
                    bridge_tls_use_os_certs true;bridge_alpn mqtt | alpn: mqtt
                    topic "b c/#" in 2 | {pattern: "b c/#", direction: in, qos: 1}
                    topic $SYS/# both | {pattern: "$SYS/#", direction: out, qos: 0}
                    connection Über/1;address b;topic b | name: ber-1
                    connection up;address b;topic b | name: up-2
                    """)
    void translates(String lines, String expected) throws IOException {
        Cli result = run(BRIDGE + lines);

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(yaml()).contains(expected);
    }

    @Test
    void keepsThePasswordInAFileOfItsOwn() throws IOException {
        Cli result = run(BRIDGE + "username ann;password open sesame");

        Path file = directory.resolve("bridge-up.password");
        assertThat(file).hasContent("open sesame");
        assertThat(Files.getPosixFilePermissions(file))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(result.out() + result.err() + yaml()).doesNotContain("sesame");
    }

    @ParameterizedTest
    @CsvSource({
        "bridge_identity me;bridge_psk beef, left out: pre-shared keys, false",
        "bridge_require_ocsp true, left out: OCSP, false",
        "start_type lazy, conf:5: start_type: the bridge stays connected, true",
        "restart_timeout 5 30 60, conf:5: restart_timeout: both delays are carried over, true",
        "topic b out 2, conf:5: topic: QoS 2 becomes QoS 1, true",
        "cleansession true, conf:5: cleansession: applies at the remote broker only, true",
        "max_inflight_messages 0, conf:5: max_inflight_messages: a bridge has at most, true",
        "bridge_certfile c.pem, the bridge has no TLS, true",
        "bridge_bind_address 10.0.0.1, conf:5: bridge_bind_address: no equivalent, true",
        "topic $SYS/# in, conf:5: topic: nothing comes in, true",
        "connection down;topic b, conf:6: topic: the bridge is left out: it has no address, true"
    })
    void listsWhatItLeavesOut(String lines, String note, boolean bridged) throws IOException {
        Cli result = run(BRIDGE + lines);

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out()).contains(note).doesNotContain("beef");
        assertThat(yaml().contains("bridges:")).isEqualTo(bridged);
    }

    @Test
    void aBridgeEndsWithItsFile() throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("conf.d")).resolve("a.conf"),
                "topic stray");

        assertThat(run(BRIDGE + "include_dir conf.d;topic b").out())
                .contains("a.conf:1: topic: no connection line");
        assertThat(yaml()).contains("pattern: b").doesNotContain("stray");
    }

    @Test
    void aMissingCertificateNeedsEditing() throws IOException {
        Cli result = run(BRIDGE + "bridge_cafile /no/such/ca.pem");

        assertThat(result.status()).isOne();
        assertThat(result.err())
                .contains("conf:5: bridge_cafile /no/such/ca.pem: there is no such file");
    }

    @ParameterizedTest
    @CsvSource({
        "topic a sideways, direction",
        "topic a out 3, QoS",
        "topic a out L/ R/, QoS",
        "topic a out 0 L/ R/ more, only a pattern",
        "topic \"\" out 0 L, both prefixes",
        "topic # out 0 L R, topic filter",
        "topic a out 0 +/ R/, topic filter",
        "address far:0, HOST:PORT",
        "address mqtt://far:1883, HOST:PORT",
        "restart_timeout soon, seconds",
        "restart_timeout 5 30 60 90, seconds",
        "bridge_protocol_version 5, mqttv50"
    })
    void invalidInputWritesNothing(String line, String message) throws IOException {
        Cli result = run(BRIDGE + line);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains("conf:5: ", message);
        assertThat(directory.resolve("rotamq.yaml")).doesNotExist();
    }

    private Cli run(String lines) throws IOException {
        Path file =
                Files.writeString(directory.resolve("mosquitto.conf"), lines.replace(';', '\n'));
        return Cli.run("import", "mosquitto", file.toString(), "--output", directory.toString());
    }

    private String yaml() throws IOException {
        return Files.readString(directory.resolve("rotamq.yaml"));
    }
}
