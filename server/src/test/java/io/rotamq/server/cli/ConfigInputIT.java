package io.rotamq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration as people write it, seen through {@code rotamq config}. */
@Timeout(60)
class ConfigInputIT {
    private static final String CLEAN =
            """
            mqtt:
              port: 1884 # the usual one's taken
            node.data: state
            tls.versions: [TLSv1.3, TLSv1.2]
            sharing:
              rules:
                - share: "büro"
                  filter: orders/*
            """;

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    limits.max-packet-size: 10MB          | limits.max-packet-size: 10MiB
                    limits.max-packet-size: 1.5MiB        | limits.max-packet-size: 1536KiB
                    limits.max_packet_size: 2 mb          | limits.max-packet-size: 2MiB
                    limits.memory: 1G                     | limits.memory: 1GiB
                    Limits: {maxConnections: 1e+06}       | limits.max-connections: 1000000
                    session.max-expiry: 1h30m             | session.max-expiry: 90m
                    sharing.default-strategy: Round-Robin | sharing.default-strategy: round_robin
                    sharing.key: User_Property:Id         | sharing.key: "user-property:Id"
                    log.level: INFO                       | log.level: info
                    log.level: “Warning”                  | log.level: warn
                    security.allow-anonymous: yes         | security.allow-anonymous: true
                    websocket.enabled: FALSE              | websocket.enabled: false
                    websocket.enabled: off                | websocket.enabled: false
                    tls.versions: 1.3                     | tls.versions: TLSv1.3
                    mqtt.host: "[::1]"                    | mqtt.host: "::1"
                    mqtt.max-keep-alive: 2m               | mqtt.max-keep-alive: 120
                    cluster.etcd.endpoints: [a:1, b:2]    | cluster.etcd.endpoints: "a:1,b:2"
                    mqtt: ~                               | mqtt.port: 1883
                    mqtt.shared_subscription: false       | sharing.enabled: false
                    mqtt: {shared_subscription_strategy: sticky}        | sharing.default-strategy: sticky
                    mqtt.shared_subscription_initial_sticky_pick: local | sharing.initial-pick: local
                    """)
    void aCommonSpellingMeansTheCleanForm(String typed, String clean) throws IOException {
        assertThat(shown(typed)).contains(clean);
    }

    @Test
    void encodingLineEndsAndSpacesMakeNoDifference() throws IOException {
        List<String> expected = shown(CLEAN);

        assertThat(shown("\uFEFF" + CLEAN.replace("\n", "\r\n"))).isEqualTo(expected);
        assertThat(shown(CLEAN.replace("\n", " \u00A0\n"))).isEqualTo(expected);
        assertThat(shown(CLEAN.replace(' ', '\u00A0'))).isEqualTo(expected);
        assertThat(shown("---\n" + CLEAN + "---\n")).isEqualTo(expected);
        assertThat(values(config("show", ("\uFEFF" + CLEAN).getBytes(StandardCharsets.UTF_16LE))))
                .isEqualTo(expected);
    }

    @Test
    void noBreakSpacesInsideAValueAreKept() throws IOException {
        assertThat(shown("sharing.rules: [{share: a\u00A0b, filter: 'c:\u00A0d'}]"))
                .contains("sharing.rules: [{share: \"a\u00A0b\", filter: \"c:\u00A0d\"}]");
    }

    @Test
    void variablesMayHaveStraySpacesAndQuotes() {
        Map<String, String> environment =
                Map.of(
                        "ROTAMQ_MQTT_PORT",
                        "1884\r",
                        "ROTAMQ_LOG_LEVEL",
                        "\"debug\"",
                        "ROTAMQ_NODE_DATA",
                        "state\u00A0",
                        "ROTAMQ_MQTT_SHARED_SUBSCRIPTION_STRATEGY",
                        "random ");

        assertThat(values(Cli.run(environment, "config", "show")))
                .contains(
                        "mqtt.port: 1884",
                        "log.level: debug",
                        "node.data: state",
                        "sharing.default-strategy: random");
    }

    @Test
    void anExistingDataDirectoryKeepsItsTrailingSpace() throws IOException {
        Path data = Files.createDirectory(directory.resolve("state "));

        assertThat(shown("node.data: 'state '")).contains("node.data: \"" + data + '"');
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ROTAMQ",
                "ROTAMQ_HEADLESS",
                "ROTAMQ_ETCD",
                "ROTAMQ_MQTT",
                "ROTAMQ_CLUSTER_LINK",
                "ROTAMQ_0"
            })
    void variablesOfAnyKubernetesServiceAreIgnored(String service) {
        Map<String, String> environment =
                Map.of(
                        service + "_SERVICE_HOST", "127.0.0.1",
                        service + "_SERVICE_PORT", "7",
                        service + "_SERVICE_PORT_MQTT_TLS", "7",
                        service + "_PORT", "tcp://127.0.0.1:7",
                        service + "_PORT_7_TCP", "tcp://[::1]:7",
                        service + "_PORT_7_TCP_PROTO", "tcp",
                        service + "_PORT_7_TCP_PORT", "7",
                        service + "_PORT_7_TCP_ADDR", "127.0.0.1");

        assertThat(Cli.run(environment, "config", "show"))
                .isEqualTo(new Cli(0, Cli.output("config", "show"), ""));
    }

    @Test
    void ownKeysWinOverMergedOnesAndEarlierMergesOverLater() throws IOException {
        String merged =
                """
                x-base: &base {strategy: sticky, max-members: 3}
                x-other: &other {max-members: 4, key: topic}
                sharing.rules:
                  - &a {<<: *base, share: a}
                  - {share: b, <<: [*a, *other], strategy: random}
                  - &self {<<: *self, share: c}
                """;
        String plain =
                """
                sharing.rules:
                  - {share: a, strategy: sticky, max-members: 3}
                  - {share: b, strategy: random, max-members: 3, key: topic}
                  - {share: c}
                """;

        assertThat(shown(merged + "  - <<: *other\n".repeat(200)))
                .isEqualTo(shown(plain + "  - {max-members: 4, key: topic}\n".repeat(200)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    session.max-queued-messages: 0        | 0 does not mean unlimited
                    session.max-queued-bytes: 0           | 0 does not mean unlimited
                    session.max-expiry: 0                 | every session ends with its connection
                    retained.max-messages: 0              | no message is retained
                    sharing.rules: [{share: $share/b}]    | has no /, + or #; write "b"
                    sharing.rules: [{filter: orders/#}]   | to match others too, write "orders/*"
                    sharing.rules: [{filter: $share/b/t}] | prefix; write "t"
                    sharing.rules: [{share: “b”}]         | quotes around the value
                    sharing: {default-strategy: key_shared, key: "user-property: id"} | spaces or quotes around the value
                    security.acl: [{topic: bu\u0308ro}]   | has decomposed accents
                    node.data: ~/data                     | ~ is not expanded
                    node.data: $HOME/data                 | environment variables are not expanded
                    mqtt.response-information: ${SECRET}  | set ROTAMQ_MQTT_RESPONSE_INFORMATION
                    """)
    void aValueThatProbablyMeansSomethingElseGetsAWarning(String typed, String cause)
            throws IOException {
        Cli result = config("check", typed.getBytes(UTF_8));

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.err())
                .startsWith("rotamq: warning: " + file() + ":1: ")
                .contains(cause)
                .doesNotContain("SECRET")
                .hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    mqtt.host: 127.0.0.1:1883      | includes a port
                    admin.host: "[::1]:8080"       | includes a port
                    mqtt.host: tcp://127.0.0.1     | is a URL
                    limits.max-connections: 10.000 | is ambiguous
                    mqtt.max-keep-alive: 1500ms    | not a whole number of seconds
                    security.users-file: ~/users   | ~ is not expanded
                    security.users-file: .         | is a directory
                    sharing.rules: [{share: *}]    | needs quotes
                    mqtt: {<<: 1}                  | takes a mapping
                    mqtt: {max-qos: 1, max_qos: 2} | set twice
                    {mqtt.shared_subscription: on, sharing.enabled: off} | set twice
                    """)
    void aRefusalNamesTheCause(String typed, String cause) throws IOException {
        assertThat(refusal(typed)).startsWith("rotamq: " + file() + ":1: ").contains(cause);
    }

    @Test
    void inputPastALimitIsRefusedWithThatLimit() throws IOException {
        String huge = "9".repeat(500_000);

        assertThat(refusal("mqtt: " + "[".repeat(1_200) + "]".repeat(1_200)))
                .contains("limit of 32 levels");
        assertThat(refusal("- ".repeat(100_000))).contains("limit of 32 levels");
        assertThat(refusal("mqtt.port: " + huge)).contains("limit of 64 characters");
        assertThat(refusal("limits.memory: " + huge)).contains("limit of 64 characters");
        assertThat(refusal("? " + huge + "\n: 1")).contains("unknown setting");
        assertThat(refusal("log.level: \"" + "a\\t".repeat(100_000) + '"'))
                .contains("not one of the allowed values");
        assertThat(refusal("#" + huge.repeat(9))).contains("limit of 4 MiB");
        assertThat(refusal("x-a: &a " + huge + "\ntls.versions: [" + "*a, ".repeat(10_000) + "]"))
                .contains("aliases expanded", "limit of 8 MiB");
    }

    private String refusal(String text) throws IOException {
        Cli result = config("check", text.getBytes(UTF_8));
        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).hasLineCount(1).hasSizeLessThan(600);
        return result.err();
    }

    private List<String> shown(String text) throws IOException {
        return values(config("show", text.getBytes(UTF_8)));
    }

    private static List<String> values(Cli shown) {
        // A fragment need not switch on the feature that it configures.
        assertThat(shown.err().lines().filter(line -> !line.contains("has no effect"))).isEmpty();
        return shown.out()
                .lines()
                .map(line -> line.substring(0, line.lastIndexOf(" # ")).strip())
                .toList();
    }

    private Cli config(String command, byte[] content) throws IOException {
        return Cli.run("config", command, "--config", Files.write(file(), content).toString());
    }

    private Path file() {
        return directory.resolve("rotamq.yaml");
    }
}
