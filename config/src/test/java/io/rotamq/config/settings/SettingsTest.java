package io.rotamq.config.settings;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.Configurations;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.core.port.GroupOption;
import io.rotamq.formats.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The table of settings as a whole. */
class SettingsTest {
    @TempDir Path directory;

    private static final String BUCKET =
            """
            storage.cold.s3.bucket: other
            storage.cold.s3.access-key: other
            storage.cold.s3.secret-key: other
            """;

    /** For each setting a value that is not its default, as it stands in a file. */
    private static final Map<String, String> OTHER_VALUES =
            // Inferring the types of so many entries takes the compiler 20 seconds.
            Map.<String, String>ofEntries(
                    entry("node.data", "elsewhere"),
                    entry(
                            "bridges",
                            "[{name: b, addresses: ['mqtt://127.0.0.1:1'], topics: [{pattern:"
                                    + " 'a/#'}]}]"),
                    entry("storage.enabled", "false"),
                    entry("storage.sync", "os"),
                    entry("storage.reserve", "2GiB"),
                    entry("storage.queue", "2MiB"),
                    entry("storage.queues.max-bytes", "1GiB"),
                    entry("storage.queues.resident-messages", "10"),
                    entry("storage.write-buffers", "16MiB"),
                    entry("storage.block-cache", "2MiB"),
                    entry("storage.cold.directory", "archive"),
                    entry("storage.cold.s3.bucket", "archive/a"),
                    entry("storage.cold.s3.endpoint", "http://127.0.0.1:8333"),
                    entry("storage.cold.s3.region", "eu-west-1"),
                    entry("storage.cold.s3.credentials", "default_chain"),
                    entry("storage.cold.s3.access-key", "secret"),
                    entry("storage.cold.s3.secret-key", "secret"),
                    entry("storage.cold.streams", "orders"),
                    entry("storage.cold.segment-size", "1MiB"),
                    entry("storage.cold.local-size", "1GiB"),
                    entry("storage.cold.local-age", "1h"),
                    entry("storage.cold.delete-delay", "30d"),
                    entry("storage.cold.cache", "2MiB"),
                    entry("node.shards", "3"),
                    entry("node.poll-interval", "0"),
                    entry("mqtt.enabled", "false"),
                    entry("mqtt.host", "::1"),
                    entry("mqtt.dual-stack", "false"),
                    entry("mqtt.port", "1"),
                    entry("tls.enabled", "true"),
                    entry("tls.host", "::1"),
                    entry("tls.port", "2"),
                    entry("websocket.enabled", "false"),
                    entry("websocket.host", "::1"),
                    entry("websocket.port", "3"),
                    entry("websocket.path", "/ws"),
                    entry("websocket.allowed-origins", "[https://app.example.com]"),
                    entry("wss.enabled", "true"),
                    entry("wss.host", "::1"),
                    entry("wss.port", "4"),
                    entry("mqtt.proxy-protocol", "true"),
                    entry("tls.proxy-protocol", "true"),
                    entry("websocket.proxy-protocol", "true"),
                    entry("wss.proxy-protocol", "true"),
                    entry("tls.certificate", "some.pem"),
                    entry("tls.private-key", "some.pem"),
                    entry("tls.private-key-password", "secret"),
                    entry("tls.client-ca", "some.pem"),
                    entry("tls.client-certificate", "required"),
                    entry("tls.versions", "[TLSv1.3]"),
                    entry("tls.ciphers", "[TLS_AES_128_GCM_SHA256, ECDHE-RSA-AES128-GCM-SHA256]"),
                    entry("tls.reload-interval", "1m"),
                    entry("security.allow-anonymous", "true"),
                    entry("security.certificate-login", "false"),
                    entry("security.certificate-identity", "cn"),
                    entry("security.crl-file", "some.pem"),
                    entry("security.client-id", "\"%u:*\""),
                    entry("security.username-as-client-id", "true"),
                    entry("mqtt.proxy-certificate", "true"),
                    entry("websocket.proxy-certificate", "true"),
                    entry("security.jwt.jwks-url", "http://127.0.0.1:1/keys"),
                    entry("security.jwt.jwks-refresh", "1m"),
                    entry("security.jwt.acl-claim", "acl"),
                    entry("security.http.login.url", "http://127.0.0.1:1/${username}"),
                    entry("security.http.login.method", "get"),
                    entry("security.http.login.headers", "secret"),
                    entry("security.http.login.body", "'{\"u\": \"${username}\"}'"),
                    entry("security.http.authorize.url", "http://127.0.0.1:1/acl"),
                    entry("security.http.authorize.method", "get"),
                    entry("security.http.authorize.headers", "secret"),
                    entry("security.http.authorize.body", "'{}'"),
                    entry("security.http.authorize.cache", "5s"),
                    entry("security.http.timeout", "1s"),
                    entry("security.http.max-concurrent", "2"),
                    entry("security.http.ca", "some.pem"),
                    entry("security.filter-deliveries", "true"),
                    entry("security.jwt.secret", "secret"),
                    entry("security.jwt.jwks-file", "some.pem"),
                    entry("security.jwt.issuer", "login"),
                    entry("security.jwt.audience", "mqtt"),
                    entry("security.jwt.username-claim", "email"),
                    entry("security.jwt.clock-skew", "1m"),
                    entry("security.users-file", "some.pem"),
                    entry("security.acl", "[{topic: a/%c/#, permission: deny}]"),
                    entry("admin.enabled", "false"),
                    entry("admin.host", "::1"),
                    entry("admin.port", "5"),
                    entry("admin.tokens-file", "some.pem"),
                    entry("admin.tls.enabled", "true"),
                    entry("admin.tls.certificate", "some.pem"),
                    entry("admin.tls.private-key", "some.pem"),
                    entry("admin.tls.private-key-password", "secret"),
                    entry("mqtt.max-qos", "1"),
                    entry("mqtt.retain-available", "false"),
                    entry("mqtt.wildcard-subscription-available", "false"),
                    entry("mqtt.subscription-identifiers-available", "false"),
                    entry("mqtt.receive-maximum", "20"),
                    entry("mqtt.receive-maximum-overrun", "slow"),
                    entry("mqtt.control-characters", "allow"),
                    entry("mqtt.topic-alias-maximum", "0"),
                    entry("mqtt.topic-alias-maximum-outbound", "0"),
                    entry("mqtt.server-keep-alive", "60"),
                    entry("mqtt.max-keep-alive", "600"),
                    entry("mqtt.response-information", "response/%c"),
                    entry("mqtt.client-id-pattern", "\"[a-z]+\\\\d*\""),
                    entry("limits.max-connections", "7"),
                    entry("limits.connect-timeout", "5s"),
                    entry("limits.max-packet-size", "2MiB"),
                    entry("limits.max-connect-size", "1KiB"),
                    entry("limits.max-subscriptions-per-session", "5"),
                    entry("limits.max-client-id-length", "23"),
                    entry("limits.memory", "64MiB"),
                    entry("limits.outbound-buffer", "64KiB"),
                    entry("limits.rate.messages", "100/s"),
                    entry("limits.rate.bytes", "1MiB/10s"),
                    entry("limits.rate.connections", "5/min"),
                    entry("limits.rate.users", "[{user: \"a*\", messages: 5/s}]"),
                    entry("limits.mailbox", "1024"),
                    entry("session.max-expiry", "7d"),
                    entry("session.max-inflight", "10"),
                    entry("session.max-queued-messages", "5"),
                    entry("session.max-queued-bytes", "1MiB"),
                    entry("session.max-queued-age", "1d"),
                    entry("session.queue-overflow", "drop_newest"),
                    entry("session.memory", "64MiB"),
                    entry("subscriptions.overlap", "separate"),
                    entry("sharing.enabled", "false"),
                    entry("sharing.client-options", "false"),
                    entry("sharing.default-strategy", "sticky"),
                    entry("sharing.initial-pick", "hash_topic"),
                    entry("sharing.key", "topic-level:2"),
                    entry("sharing.max-members", "9"),
                    entry("sharing.backlog.max-lane-messages", "3"),
                    entry("sharing.offline-members", "keep"),
                    entry("sharing.backlog.max-messages", "5"),
                    entry("sharing.backlog.max-bytes", "1MiB"),
                    entry("sharing.backlog.overflow", "reject_new"),
                    entry("sharing.backlog.high-water", "4"),
                    entry("sharing.backlog.slow-limit", "5s"),
                    entry("sharing.ack-timeout", "30s"),
                    entry("sharing.max-attempts", "5"),
                    entry("sharing.max-retry-delay", "5s"),
                    entry("sharing.dead-letter-topic", "dead/jobs"),
                    entry("sharing.on-reject", "redeliver"),
                    entry("sharing.retry-delay", "1s"),
                    entry("sharing.max-inflight", "4"),
                    entry("sharing.rules", "[{share: \"a*\", backlog.high-water: 10}]"),
                    entry(
                            "streams",
                            "[{name: s, topics: [a/#, 'b,c'], subscriptions: [{share: g, filter:"
                                    + " a/#}]}]"),
                    entry("retained.max-messages", "5"),
                    entry("retained.max-bytes", "1MiB"),
                    entry("delayed.max-messages", "5"),
                    entry("delayed.max-bytes", "1MiB"),
                    entry("delayed.release-rate", "5"),
                    entry("sys.interval", "1m"),
                    entry("events.presence", "true"),
                    entry("cluster.enabled", "true"),
                    entry("cluster.node", "one"),
                    entry("cluster.prefix", "/elsewhere/"),
                    entry("cluster.etcd.endpoints", "\"one:1, two:2\""),
                    entry("cluster.etcd.user", "rota"),
                    entry("cluster.etcd.password", "secret"),
                    entry("cluster.etcd.private-key-password", "secret"),
                    entry("cluster.link.private-key-password", "secret"),
                    entry("cluster.etcd.ca", "some.pem"),
                    entry("cluster.etcd.certificate", "some.pem"),
                    entry("cluster.etcd.private-key", "some.pem"),
                    entry("cluster.etcd.lease-ttl", "5s"),
                    entry("cluster.link.host", "::1"),
                    entry("cluster.link.plaintext", "true"),
                    entry("cluster.link.port", "6"),
                    entry("cluster.link.advertise", "\"one:7\""),
                    entry("cluster.link.ca", "some.pem"),
                    entry("cluster.link.certificate", "some.pem"),
                    entry("cluster.link.private-key", "some.pem"),
                    entry("cluster.link.queue", "2MiB"),
                    entry("cluster.link.timeout", "4s"),
                    entry("cluster.answer-timeout", "3s"),
                    entry("cluster.ack-wait", "3s"),
                    entry("cluster.peer-wait", "3s"),
                    entry("cluster.agreement-wait", "3s"),
                    entry("cluster.takeover-wait", "3s"),
                    entry("cluster.replicas", "5"),
                    entry("cluster.peers", "[a=one, b=two:7000, c=three]"),
                    entry("cluster.etcd.program", "some.pem"),
                    entry("cluster.ca.certificate", "cluster-ca.pem"),
                    entry("cluster.ca.private-key", "cluster-ca.key"),
                    entry("tls.ca.certificate", "client-ca.pem"),
                    entry("tls.ca.private-key", "client-ca.key"),
                    entry("tls.ca.hosts", "mqtt.example"),
                    entry("tls.ca.validity", "1d"),
                    entry("cluster.bootstrap-wait", "1m"),
                    entry("cluster.replication.port", "7884"),
                    entry("cluster.replication.advertise", "node.example:7884"),
                    entry("cluster.replication.slots", "12"),
                    entry("cluster.replication.rebuild-delay", "1m"),
                    entry("cluster.adoption.delay", "5s"),
                    entry("cluster.adoption.port", "7885"),
                    entry("log.level", "debug"),
                    entry("log.format", "json"));

    @Test
    void eachCanBeSetAndThenMakesADifference() throws Exception {
        assertThat(OTHER_VALUES.keySet())
                .containsExactlyInAnyOrderElementsOf(Settings.SCHEMA.settings().keySet());
        Files.createFile(directory.resolve("some.pem"));
        Files.createFile(directory.resolve("other.pem"));
        writeCaFiles();
        for (Map.Entry<String, String> other : OTHER_VALUES.entrySet()) {
            Configuration defaults =
                    Configurations.ofFile(
                            directory,
                            needed("-")
                                    + (other.getKey().startsWith("storage.cold.") ? BUCKET : ""));
            Configuration changed =
                    Configurations.ofFile(
                            directory,
                            needed(other.getKey())
                                    + prerequisites(other.getKey())
                                    + other.getKey()
                                    + ": "
                                    + other.getValue());

            assertThat(changed).as(other.getKey()).isNotEqualTo(defaults);
        }
    }

    /**
     * Some settings exclude each other, such as a cluster and disabled storage, so not all can be
     * set at once.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "streams|storage.cold..*|cluster.(enabled|peers)|.*authorize.url",
                "(storage|cluster).enabled|storage.cold.s3..*|.*filter-deliveries",
                "streams|storage.(enabled|cold.directory|cold.s3.credentials)|.*filter-deliveries",
                "streams|storage.(enabled|cold.directory|cold.s3..*-key)|.*filter-deliveries"
            })
    void showWhatCanBeReadAgain(String omitted) throws Exception {
        writeCaFiles();
        Files.createFile(directory.resolve("some.pem"));
        String all =
                OTHER_VALUES.entrySet().stream()
                        .filter(other -> !other.getKey().matches(omitted))
                        .map(other -> other.getKey() + ": " + other.getValue())
                        .collect(Collectors.joining("\n"));
        LoadedConfiguration loaded =
                ConfigurationReader.read(Configurations.write(directory, all), Map.of(), List.of());

        String shown =
                loaded.lines().stream()
                        .map(line -> line.key() + ": " + line.value().replace("******", "secret"))
                        .collect(Collectors.joining("\n"));
        LoadedConfiguration again =
                ConfigurationReader.read(
                        Configurations.write(directory, shown), Map.of(), List.of());

        assertThat(again.lines())
                .extracting(LoadedConfiguration.Line::value)
                .isEqualTo(loaded.lines().stream().map(LoadedConfiguration.Line::value).toList());
        assertThat(again.configuration().sharing()).isEqualTo(loaded.configuration().sharing());
        assertThat(again.configuration().streams()).isEqualTo(loaded.configuration().streams());
        assertThat(again.configuration().security()).isEqualTo(loaded.configuration().security());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    enabled: true | 3
                    peers: 'a=one' | 1
                    peers: 'a=one,b=two', replicas: 2 | 2
                    peers: 'a=one,b=two,c=three' | 3
                    """)
    void giveAClusterThreeReplicasUnlessItHasFewerPeers(String cluster, int replicas)
            throws Exception {
        assertThat(cluster(cluster).cluster().replication().replicas()).isEqualTo(replicas);
    }

    @Test
    void makeTwoPeersStateTheirReplicas() {
        assertThatThrownBy(() -> cluster("peers: 'a=one,b=two'"))
                .hasMessageContaining("two nodes cannot hold three replicas");
    }

    private Configuration cluster(String settings) throws Exception {
        return Configurations.ofFile(
                directory,
                "cluster: {node: a, etcd.endpoints: external, link.plaintext: true, %s}"
                        .formatted(settings));
    }

    @Test
    void haveVariablesOfTheirOwn() {
        assertThat(Settings.ALL).extracting(Setting::variable).doesNotHaveDuplicates();
        assertThat(Listeners.MQTT_PORT.variable()).isEqualTo("ROTAMQ_MQTT_PORT");
        assertThat(OptionSettings.of(GroupOption.HIGH_WATER).variable())
                .isEqualTo("ROTAMQ_SHARING_BACKLOG_HIGH_WATER");
    }

    @Test
    void haveKeysInKebabCaseAndADescription() {
        assertThat(Settings.ALL)
                .allSatisfy(setting -> {
                    assertThat(setting.key())
                            .matches(
                                    "[a-z0-9]+(-[a-z0-9]+)*(\\.[a-z0-9]+(-[a-z0-9]+)*)+|streams|bridges");
                    assertThat(setting.doc()).endsWith(".");
                });
    }

    /** What a setting of admin TLS or of the cold tier needs and allows. */
    private static String prerequisites(String key) {
        if (key.endsWith(".proxy-protocol")) {
            return "security.allow-anonymous: true\n";
        }
        if (key.equals("cluster.peers")) {
            return "cluster.etcd.endpoints: external\ncluster.link.plaintext: true\n";
        }
        if (key.matches(".*\\.ca\\.(certificate|private-key)")) {
            String other =
                    key.endsWith("key")
                            ? key.replace("private-key", "certificate")
                            : key.replace("certificate", "private-key");
            return other + ": " + OTHER_VALUES.get(other) + "\n";
        }
        if (key.matches("security.http.*(method|headers|body)")) {
            return key.replaceAll("[a-z]+$", "url: http://127.0.0.1:2/\n");
        }
        if (key.startsWith("admin.tls.") && !key.endsWith(".enabled")) {
            return "admin.tls.enabled: true\n";
        }
        if (!key.startsWith("storage.cold.") || key.endsWith(".directory")) {
            return "";
        }
        return BUCKET.replaceAll(key.endsWith(".credentials") ? ".*-key:.*" : key + ":.*", "");
    }

    /** What some settings need before they can be set, unless they are what is being set. */
    private static String needed(String key) {
        String needed =
                """
                tls.certificate: other.pem
                tls.private-key: other.pem
                tls.client-ca: other.pem
                cluster.node: other
                """;
        return needed.lines()
                .filter(line -> !line.startsWith(key + ":"))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private void writeCaFiles() throws IOException {
        for (String name : List.of("cluster-ca", "client-ca")) {
            CertificateAuthority.Issued ca =
                    CertificateAuthority.create(name, Instant.now(), Duration.ofDays(3650)).own();
            Files.writeString(directory.resolve(name + ".pem"), ca.certificatePem());
            Files.writeString(directory.resolve(name + ".key"), ca.keyPem());
        }
    }
}
