package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The fields that limit a login's rule to some clients, for ann's "dev-7" on loopback. */
@Timeout(120)
class RuleConditionsIT {
    private static final ConnectPacket DEVICE = ConnectPacket.v5("dev-7").credentials("ann", "x");

    @TempDir static Path directory;
    @AutoClose private static HookService service;
    @AutoClose private static ConfiguredBroker broker;

    @BeforeAll
    static void start() throws Exception {
        service = new HookService();
        broker = new ConfiguredBroker(directory, "security.http.login.url: " + service.url());
    }

    private static void grant(String... rules) {
        service.answer(200, "{'result': 'allow', 'acl': [" + String.join(",", rules) + "]}");
    }

    private static String rule(String permission, String fields) {
        return "{'permission': '%s', 'action': 'all', %s}".formatted(permission, fields);
    }

    private static boolean may(RawClient client, String topic) {
        boolean publishes = client.publish(PublishPacket.of(topic, "").qos(1, 1)).code() < 0x80;
        assertThat(client.trySubscribe(SubscribePacket.id(1).filter(topic, 0)).code() < 0x80)
                .isEqualTo(publishes);
        return publishes;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'ipaddr': '127.0.0.0/8'                       | true  | true
                    'ipaddr': '127.0.0.1'                         | true  | true
                    'ipaddr': '10.0.0.0/8'                        | false | false
                    'ipaddr': '::/0'                              | false | false
                    'ipaddr': null, 'comment': 'from a table'     | true  | true
                    'clientid_re': 'v-[[:digit:]]$'               | true  | true
                    'clientid_re': '^(?!dev-)'                    | false | false
                    'username_re': '^ann$'                        | true  | true
                    'username_re': '^ann$', 'zone': 'other'       | false | false
                    'listener': 'tcp:default', 'zone_re': '^def'  | true  | true
                    'listener': 'mqtt'                            | true  | true
                    'listener': 'ssl:default'                     | false | false
                    'listener_re': '^tcp:'                        | true  | true
                    'listener_re': '^ws'                          | false | false
                    'listener_re': '^(?!tcp:)'                    | false | true
                    'weekday': 'monday'                           | false | true
                    'weekday': 'monday', 'ipaddr': '10.0.0.0/8'   | false | false
                    """)
    void aRuleAppliesOnlyToItsClientsAndInDoubtOnlyToDeny(
            String conditions, boolean allows, boolean denies) {
        grant(
                rule("allow", "'topic': 'allowed', " + conditions),
                rule("deny", "'topic': 'denied', " + conditions),
                rule("allow", "'topic': 'denied'"));

        RawClient client = broker.client(DEVICE);

        assertThat(may(client, "allowed")).isEqualTo(allows);
        assertThat(may(client, "denied")).isEqualTo(!denies);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'topic': 'a', 'ipaddr': 'office'",
                "'topic': 'a', 'clientid_re': '(a'",
                "'topic': 'a', 'listener': 1",
                "'topics': ['a', 'b/#/c']",
                "'topics': 'a'"
            })
    void aConditionThatCannotBeReadRefusesTheLogin(String fields) {
        grant(rule("deny", fields));

        assertThat(broker.login(DEVICE)).isEqualTo(0x86);
    }

    @Test
    void aRuleMayHaveSeveralTopicsAndKeepsItsNumber() {
        grant(
                rule("allow", "'topics': ['a/#', 'b/${clientid}']"),
                rule("deny", "'topics': ['c', 'd']"),
                rule("allow", "'topic': 'd'"));

        RawClient client = broker.client(DEVICE);

        assertThat(may(client, "a/1")).isTrue();
        assertThat(may(client, "b/dev-7")).isTrue();
        assertThat(may(client, "b/other")).isFalse();
        assertThat(may(client, "d")).isFalse();
        assertThat(broker.run("clients show dev-7").out()).contains("denied by rule 2");
    }

    @Test
    void aNameThatMakesAnExpressionBacktrackNeitherStallsTheBrokerNorEvadesADenial() {
        grant(
                rule("deny", "'topic': '#', 'clientid_re': '^(.*a){30}$'"),
                rule("allow", "'topic': '#'"));

        RawClient client =
                broker.client(ConnectPacket.v5("a".repeat(60) + "b").credentials("ann", "x"));

        assertThat(may(client, "t")).isFalse();
    }

    @Test
    void aRuleForOneNetworkServesItsOfflineSessionAfterARestartAndNoOtherNetwork()
            throws Exception {
        ConnectPacket kept = ConnectPacket.v5("kept").lasting(600).resume().credentials("ann", "x");
        grant(rule("allow", "'topics': ['inbox'], 'ipaddr': '127.0.0.0/8'"));
        broker.client(kept).subscribe("inbox", 1);
        broker.restart();
        RawClient sender = broker.client(DEVICE);
        sender.publish("inbox", "queued", 1);
        assertThat(broker.json("clients show kept").path("queued").asInt()).isEqualTo(1);

        grant(rule("allow", "'topics': ['inbox'], 'ipaddr': '10.0.0.0/8'"));
        broker.client(kept).ping();

        assertThat(broker.json("clients show kept").path("subscriptions")).isEmpty();
        assertThat(broker.json("clients show kept").path("traffic").path("messages-sent").asInt())
                .isZero();
    }
}
