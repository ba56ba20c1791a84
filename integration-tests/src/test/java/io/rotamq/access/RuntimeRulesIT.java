package io.rotamq.access;

import static io.rotamq.access.RuntimeUsersIT.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The rules of {@code rotamq acl}, on one node. */
@Timeout(120)
class RuntimeRulesIT {
    @TempDir Path directory;

    static int subscribe(RawClient client, String filter) {
        return client.trySubscribe(SubscribePacket.id(1).filter(filter, 0)).code();
    }

    static boolean mayPublish(RawClient client, String topic) {
        return Objects.requireNonNull(client.publish(topic, "x", 1)).code() < 0x80;
    }

    @Test
    void theFirstRuleNeedsConsentAndRemovingTheLastNeverOpensTheBroker() throws Exception {
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, "storage.enabled: true")) {
            RawClient client = broker.client(ConnectPacket.v5("c"));
            client.subscribe("a", 0);
            client.subscribe("b", 0);
            assertThat(broker.run("acl test publish z").out()).contains("there are no rules");
            assertThat(broker.run("acl add own/%u --force").err()).contains("add a user first");

            assertThat(broker.run("acl add a").err()).contains("1 session", "queued", "--force");
            assertThat(mayPublish(client, "z")).isTrue();
            assertThat(broker.run("acl add a --force").out())
                    .startsWith("Access rule 1: allow all a");

            assertThat(mayPublish(client, "z")).isFalse();
            await().until(
                            () -> broker.json("clients show c").findValuesAsString("filter"),
                            List.of("a")::equals);
            assertThat(broker.run("acl remove 1").err()).contains("everything is denied");
            assertThat(mayPublish(client, "a")).isFalse();
            broker.restart();
            assertThat(mayPublish(broker.client(ConnectPacket.v5("c")), "a")).isFalse();
        }
    }

    @Test
    void theTestNamesTheRuleThatDecidesAsTheBrokerDoes() throws Exception {
        String yaml =
                """
                storage.enabled: false
                security: {allow-anonymous: false, acl: [{topic: "own/+/locked", permission: deny}]}
                """;
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, yaml)) {
            RawClient ann =
                    broker.client(as("ann", broker.run("users add ann --generate").out().strip()));
            broker.run("acl add own/%u/#");
            broker.run("acl add jobs/# --action subscribe");
            assertThat(broker.run("acl add $share/billing/# --deny").err()).contains("overridden");
            broker.run("acl add $share/billing/# --deny --before 3");
            assertThat(broker.run("acl add own/%u/#").err()).contains("exists already");
            broker.reload(yaml);

            for (String expected :
                    List.of(
                            "publish own/ann/locked denied by rule 1",
                            "publish own/ann/x allowed by rule 2",
                            "publish own/bob/x denied: no rule",
                            "publish jobs/1 denied: no rule",
                            "subscribe own/ann/# denied by rule 1",
                            "subscribe $share/billing/jobs/# denied by rule 3",
                            "subscribe $share/other/jobs/# allowed by rule 4")) {
                String[] words = expected.split(" ", 3);
                Cli test = broker.run("acl test %s %s --user ann".formatted(words[0], words[1]));
                boolean allowed =
                        words[0].equals("publish")
                                ? mayPublish(ann, words[1])
                                : subscribe(ann, words[1]) == 0;
                assertThat(test.out()).startsWith(words[2]);
                assertThat(test.status()).as(expected).isEqualTo(allowed ? 0 : 1);
            }
            assertThat(broker.run("acl test publish a --user bob").err()).contains("no such user");
            assertThat(broker.run("acl remove 1").err()).contains("security.acl");
            assertThat(broker.run("acl add a --before 1").err()).contains("security.acl");
            assertThat(broker.run("acl list").out())
                    .contains("(file)", "Everything else is denied");
        }
    }
}
