package io.rotamq.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.settings.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that are accepted, but have a setting that cannot do what its author meant. */
class CaveatsTest {
    @TempDir private Path directory;

    private List<String> warnings(String yaml) throws Exception {
        Path file = Files.writeString(directory.resolve("rotamq.yaml"), "{" + yaml + "}");
        Files.writeString(directory.resolve("users"), "");
        return ConfigurationReader.read(
                        file,
                        Map.of(),
                        List.of(
                                Assignment.set(
                                        "security.users-file=" + directory.resolve("users"))))
                .warnings();
    }

    private void assertWarns(String yaml, String expected) throws Exception {
        assertThat(warnings(yaml)).singleElement().asString().contains("rotamq.yaml:1", expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    security.acl: [{user: "ann, bob", topic: a/#, permission: deny}, {topic: "#"}] → acl[1].user: "ann, bob" is one value, not a list; write one at a time: "ann", then "bob"
                    security.acl: [{client: "{a,b}", topic: a}] → "a", then "b"
                    security.acl: [{topic: "a/x, b/y"}] → "a/x", then "b/y"
                    security.acl: [{user: "^dev-[0-9]+$", topic: a}] → is matched literally
                    security.acl: [{client: "dev-??", topic: a}] → is matched literally
                    security.client-id: "a-*;b-*" → is one value
                    sharing.rules: [{share: "a,b", max-attempts: 2}] → rules[1].share
                    streams: [{name: s, topics: "a/x, b/y"}] → streams[1].topics
                    """)
    void namesAListOrARegularExpressionWhereOneNameIsExpected(String yaml, String expected)
            throws Exception {
        assertWarns(yaml, expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    streams: [{name: s, topics: a, retention.max-bytes: 500}] → 500 means 500 bytes; write 500B
                    session.max-queued-bytes: 64 → 64 bytes
                    retained.max-bytes: 1048576 → write 1MiB
                    storage.queues.max-bytes: 20 → 20 bytes
                    sharing.rules: [{share: a, backlog.max-bytes: 2048}] → write 2KiB
                    """)
    void namesTheUnitOfABareNumberThatRemovesData(String yaml, String expected) throws Exception {
        assertWarns(yaml, expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    cluster: {node: n1, replicas: 5} → cluster.node: has no effect without cluster.enabled: true; the same holds for cluster.replicas
                    cluster: {enabled: true, node: a, replicas: 1, adoption.delay: 5s} → with cluster.replicas: 1
                    cluster: {enabled: true, node: a, replicas: 1, etcd.password: x} → without cluster.etcd.user
                    storage: {enabled: false, sync: os} → without storage.enabled: true
                    storage.cold.local-age: 1h → without storage.cold.directory or storage.cold.s3.bucket
                    storage.cold: {directory: c, s3.region: eu-west-1} → without storage.cold.s3.bucket
                    tls: {certificate: a, private-key: b} → without tls.enabled: true or wss.enabled: true
                    tls.client-ca: a → without tls.client-certificate: required
                    mqtt.dual-stack: false → without mqtt.host: 0.0.0.0 or tls.host: 0.0.0.0
                    storage.queues: {max-bytes: 0, resident-messages: 64} → resident-messages: has no effect with storage.queues.max-bytes: 0
                    storage: {enabled: false, queues.resident-messages: 64} → without storage.enabled: true
                    mqtt.retain-available: false, retained: {max-messages: 5, max-bytes: 1MiB} → without mqtt.retain-available: true; the same holds for retained.max-bytes
                    sharing.key: topic → sharing.key: has no effect without sharing.default-strategy: key_shared or a rule with strategy: key_shared
                    sharing: {initial-pick: local, rules: [{share: a, strategy: random}]} → without sharing.default-strategy: sticky
                    wss.port: 443 → without wss.enabled: true
                    mqtt.proxy-certificate: true → without mqtt.proxy-protocol: true
                    admin.tls.certificate: a → without admin.tls.enabled: true
                    admin: {enabled: false, port: 9} → without admin.enabled: true
                    security.crl-file: a → without tls.client-certificate: required
                    security.certificate-identity: cn → without tls.client-certificate: required
                    security.filter-deliveries: true → without security.acl
                    security.jwt.issuer: a → without security.jwt.secret or
                    security.http.authorize.cache: 5s → without security.http.authorize.url
                    security.http.timeout: 5s → without security.http.login.url or
                    mqtt: {server-keep-alive: 5, max-keep-alive: 9} → without mqtt.server-keep-alive: 0
                    limits.max-connect-size: 2MiB → counts as 1MiB, the value of limits.max-packet-size
                    sharing.retry-delay: 5m → counts as 1m
                    sharing.rules: [{share: a, key: topic}] → rules[1].key: has no effect without strategy: key_shared
                    sharing.rules: [{share: "a*", max-attempts: 2}, {share: ab, max-attempts: 3}] → move it above entry 1
                    """)
    void namesASettingThatHasNoEffectAndWhatItNeeds(String yaml, String expected) throws Exception {
        assertWarns(yaml, expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "security.acl: [{user: 'CN=d1,O=Fleet', topic: a}, {user: 'auth0|12', client:"
                        + " 'a.*', topic: b}]",
                "streams: [{name: s, topics: [a/x, b/y], retention: {max-age: 7s, max-bytes: 0}}]",
                "session.max-expiry: 4294967295, retained.max-bytes: 10%, storage.queues.max-bytes:"
                        + " auto",
                "mqtt.dual-stack: false, websocket.host: 0.0.0.0, security.allow-anonymous: true",
                "storage.queues.resident-messages: 64, retained.max-messages: 5",
                "sharing: {default-strategy: sticky, initial-pick: local}",
                // Sessions that joined earlier stay members, and a rule can admit others.
                "sharing: {enabled: false, max-attempts: 3}",
                "sharing: {backlog: {overflow: reject_new, high-water: 5}, rules: [{share: a,"
                        + " backlog.overflow: slow}]}",
                "websocket: {enabled: false, port: 8083}, cluster.replicas: 3",
                "sharing: {default-strategy: key_shared, rules: [{share: a, key: topic}]}",
                "sharing: {key: topic, rules: [{share: a, strategy: key_shared}, {share: 'a*',"
                        + " max-attempts: 2}]}"
            })
    void isSilentAboutWhatWorksAsWritten(String yaml) throws Exception {
        assertThat(warnings(yaml)).isEmpty();
    }

    @Test
    void namesCiphersThatCannotBeOffered() throws Exception {
        assertThat(
                        warnings(
                                "tls.ciphers: [ECDHE-RSA-AES128-GCM-SHA256,"
                                        + " TLS_PSK_WITH_AES_128_CCM_8]"))
                .anyMatch(each ->
                        each.endsWith("TLS_PSK_WITH_AES_128_CCM_8 is not available; remove it"))
                .anyMatch(each -> each.endsWith("write tls.versions: TLSv1.2"));
        assertThatThrownBy(() -> warnings("tls.ciphers: 'HIGH:!aNULL'"))
                .hasMessageContaining("not the name of one cipher suite");
        assertThatThrownBy(() -> warnings("tls: {versions: 1.2, ciphers: TLS_AES_128_GCM_SHA256}"))
                .hasMessageContaining("none of these is available");
    }

    @Test
    void everyCaveatNamesSettingsThatExist() {
        Stream<String> named =
                Settings.ALL.stream()
                        .flatMap(setting -> setting.caveats().stream())
                        .flatMap(caveat ->
                                switch (caveat) {
                                    case Caveat.Needs(List<String> anyOf) -> anyOf.stream();
                                    case Caveat.IgnoredWith(String line) -> Stream.of(line);
                                    case Caveat.CappedBy(String key) -> Stream.of(key);
                                    default -> Stream.empty();
                                })
                        .map(line -> line.split(":", 2)[0])
                        .filter(key -> key.contains("."));
        assertThat(named).isNotEmpty().allMatch(key -> Settings.SCHEMA.find(key) != null);
    }
}
