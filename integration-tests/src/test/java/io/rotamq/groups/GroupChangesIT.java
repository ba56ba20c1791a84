package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A change takes effect or is refused with the reason, on either kind of group. */
class GroupChangesIT {
    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = TestGroup.broker(data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @ParameterizedTest
    @CsvSource({
        "plain, groups set NAME --strategy key_shared",
        "plain, groups set --share NAME --filter NAME/# --type key_shared",
        "durable, groups set NAME --type key_shared",
        "durable, groups set --share NAME --strategy key_shared",
        "durable, groups set --share NAME* --strategy key_shared",
    })
    void aNewStrategyTakesEffectAndKeepsTheOtherOptions(String kind, String command) {
        TestGroup group = new TestGroup(api, kind, "shared");
        RawClient worker = api.client(group.name);
        worker.subscribe(group.subscription, 1);
        group.output("groups set --share NAME --max-attempts 9");
        group.output("groups set NAME --ack-timeout 1m --max-inflight 7");
        ObjectNode expected =
                ((ObjectNode) group.view().path("settings")).put("strategy", "key_shared");

        group.output(command);

        assertThat(group.view().path("settings")).isEqualTo(expected);
        assertThat(expected.toString())
                .contains("\"max-attempts\":9", "\"ack-timeout\":\"1m\"", "\"max-inflight\":7");
        group.publish(2, 1);
        Received first = worker.delivery();
        group.await("/scale/useful-workers", 1);
        group.await("/in-flight", 1);
        worker.acknowledge(first);
        assertThat(worker.delivery().text()).isEqualTo("job 1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    durable | groups set NAME --max-attempts 3 --max-messages 5         | backlog
                    durable | groups set --share NAME --max-attempts 3 --max-messages 5 | backlog
                    durable | groups set NAME --max-members 3 --strategy nonsense       | key_shared
                    durable | groups set --share NAME --key client-id           | NAME --key
                    durable | groups replay NAME --since 5                              | an age
                    plain   | groups replay NAME --since 1h                             | make-durable
                    durable | groups seek NAME tomorrow                                 | earliest
                    durable | groups make-durable NAME                                  | durable
                    plain   | groups set NAME --max-attempts 3 --settle explicit        | make-durable
                    plain   | groups seek NAME earliest                                 | make-durable
                    plain   | groups set NAME --share NAME --max-attempts 3             | not both
                    """)
    void refusesWhatCannotTakeEffectAndChangesNothing(String kind, String command, String reason) {
        TestGroup group = new TestGroup(api, kind, "key_shared");
        group.worker("a");
        JsonNode before = group.view().path("settings");

        Cli result = group.cli(command);

        assertThat(result.status()).isNotZero();
        assertThat(result.err()).contains(reason);
        assertThat(group.view().path("settings")).isEqualTo(before);
    }

    @Test
    void keepsWhatTheFileSaysAndSaysWhatItCannotChange(@TempDir Path directory) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        """
                        sharing:
                          rules: [{share: mailer, max-attempts: 3, ack-timeout: 1m, dead-letter-topic: dead/mail}]
                        streams:
                          - {name: s, topics: [s/#], subscriptions: [{share: fixed, filter: s/#}]}
                        """);
        try (ApiBroker declared =
                new ApiBroker(
                        file, "storage.enabled=true", "node.data=" + directory.resolve("data"))) {
            declared.worker("w", "$share/mailer/mail");

            assertThat(
                            declared.call(
                                            "PATCH",
                                            "/group?share=mailer",
                                            "{'strategy':'least_inflight'}")
                                    .path("settings")
                                    .toString())
                    .contains(
                            "least_inflight",
                            "\"max-attempts\":3",
                            "\"ack-timeout\":\"1m\"",
                            "dead/mail");
            assertThat(
                            declared.send(
                                            "PATCH",
                                            "/api/v1/group?share=fixed",
                                            "{'type':'failover'}")
                                    .body())
                    .contains("409", "configuration file");
            assertThat(
                            declared.call("POST", "/group/pause?share=fixed", "")
                                    .path("read-only")
                                    .asString())
                    .contains("configuration file");
        }
    }

    @Test
    void namesTheDurableGroupsThatAChangeLeavesOut() {
        TestGroup group = new TestGroup(api, "durable", "shared");

        Cli rule = group.cli("groups set --share NAME* --max-messages 5");

        assertThat(rule.out()).contains("0 groups match");
        assertThat(rule.err()).contains(group.subscription + " was not changed");
        assertThat(group.cli("groups reset --share NAME*").err())
                .contains("keep them: " + group.subscription);
        assertThat(group.cli("groups set --max-retry-delay 1m").err())
                .contains("Durable groups have their own options");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "durable"})
    void pausesSkipsAndResumes(String kind) {
        TestGroup group = new TestGroup(api, kind, "shared");
        RawClient worker = group.worker("a");

        assertThat(group.output("groups pause NAME")).contains("paused");
        group.publish(3, 1);
        group.await("/waiting/messages", 3);
        assertThat(group.problems()).containsExactly("paused");
        assertThat(group.metric("paused")).isEqualTo("1.0");
        assertThat(group.output("explain -t NAME/1"))
                .contains("it would wait: the group is paused");
        assertThat(group.output("groups seek NAME NAME/# latest --yes"))
                .contains("Moved to latest");
        api.call(
                "POST",
                "/publish",
                "{'topic':'%s/1','payload':'after','qos':1}".formatted(group.name));
        assertThat(group.output("groups resume NAME")).doesNotContain("paused");

        assertThat(worker.delivery().text()).isEqualTo("after");
        assertThat(group.output("groups rules")).doesNotContain(group.name + "/#");
    }

    @Test
    void aGroupThatIsMadeDurableKeepsItsOptionsAndCanReplay() {
        TestGroup group = new TestGroup(api, "plain", "key_shared");
        RawClient worker = group.worker("a");
        group.output("groups set NAME --max-attempts 4");
        assertThat(group.output("groups make-durable NAME --dry-run")).contains("would be durable");
        assertThat(group.view().path("durable").asBoolean()).isFalse();

        assertThat(group.output("groups make-durable NAME --partitions 2 --max-age 1h"))
                .contains("is now durable, as key_shared", "2 partitions", "for at most 1h");

        assertThat(group.output("groups show NAME"))
                .contains("durable in stream", "gets 4 attempts")
                .containsPattern("max-attempts +4")
                .containsPattern("key +topic");
        group.publish(1, 1);
        worker.acknowledge(worker.delivery());
        group.await("/waiting/messages", 0);
        group.output("groups seek NAME earliest");
        assertThat(worker.delivery().text()).isEqualTo("job 0");
    }

    @Test
    void theRuleOfAnExclusiveGroupDoesNotOutliveItsChangeToShared() {
        TestGroup group = new TestGroup(api, "plain", "exclusive");
        group.worker("a");
        group.output("groups make-durable NAME");

        group.output("groups set NAME --type shared");

        group.worker("b");
        group.await("/connected", 2);
    }

    @Test
    void anAmbiguousOrMistypedNameGetsTheCandidates() {
        TestGroup group = new TestGroup(api, "durable", "shared");
        api.client("mailer").subscribe("$share/mailer/mail/#", 1);
        group.output("groups create NAME other");

        assertThat(group.cli("groups pause NAME").err())
                .contains(
                        "2 groups have the share name", "'" + group.subscription + "'", "/other'");
        assertThat(group.cli("groups show mailr").err()).contains("did you mean mailer?");
        assertThat(group.cli("groups show mailer mail/+").err())
                .contains("did you mean '$share/mailer/mail/#'?");
        assertThat(group.cli("groups set mailr --strategy sticky").status()).isOne();
        assertThat(group.cli("groups set mailer --strategy sticky").err()).isEmpty();
        assertThat(group.output("groups reset mailer")).contains("filter mail/#; 1 group matches");
    }

    @Test
    void warnsOfARuleForAMistypedGroup() {
        TestGroup group = new TestGroup(api, "plain", "random");
        api.client("invoices").subscribe("$share/invoices/t", 1);

        Cli result = group.cli("groups set --share invoises --filter t --strategy sticky");

        assertThat(result.status()).isZero();
        assertThat(result.err())
                .contains("matches no group now; did you mean invoices?", "groups reset");
        assertThat(group.output("groups list --problems"))
                .contains("warning: The rule for share \"invoises\"");
    }

    @Test
    void theAddressComesFromTheEnvironmentUnlessItIsGiven() {
        Map<String, String> wrong = Map.of("ROTAMQ_ADMIN", "ftp://127.0.0.1");

        assertThat(
                        Cli.run(Map.of("ROTAMQ_ADMIN", " " + api.port("admin") + "\n"), "status")
                                .status())
                .isZero();
        assertThat(Cli.run(wrong, "status").err())
                .contains("ROTAMQ_ADMIN: \"ftp://127.0.0.1\" is not a URL");
        assertThat(Cli.run(wrong, "status", "--admin", api.url()).status()).isZero();
        assertThat(Cli.run(wrong, "config", "show").status()).isZero();
    }
}
