package io.rotamq.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Type;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** {@code rotamq apply} and {@code export} on a running broker. */
class ApplyIT extends ApplyingBroker {
    /** In the form that {@code export} writes. */
    private static final String FILE =
            """
            groups:
              - name: audit
                filter: "meters/+/kwh"
                stream: meters
                type: failover
              - name: billing
                filter: "orders/#"
                key: "topic-level:2"
                partitions: 4
                deduplicate:
                  id: "json:id"
                retry-for: 3d
                dead-letter-topic: dead/billing
              - name: mail
                filter: "mail/#"
                max-attempts: 3
                max-members: 5

            streams:
              - name: meters
                topics: ["meters/#"]
                key: topic
                retention:
                  max-age: 7d

            acl:
              - action: publish
                topic: "secret/#"
                permission: deny
              - topic: "#"
            """;

    @Test
    void createsWhatTheFileHasOnceAndExportsTheSameFile() throws IOException {
        String trial = output(apply(FILE) + " --dry-run");
        assertThat(output("export")).isEqualTo("groups: []\n");

        String report = converge(FILE, "");

        assertThat(report)
                .contains("create group billing\n  filter: orders/#\n")
                .endsWith("Made 5 changes.\n");
        assertThat(trial).startsWith(report.replace("Made 5 changes.\n", ""));
        assertThat(
                        output(
                                "groups create billing orders/# --key topic-level:2 --max-attempts"
                                        + " 10 --on-reject redeliver"))
                .contains("exists already");
        assertThat(api.get("/group?share=mail").at("/settings/retry-for").asString())
                .isEqualTo("0s");
    }

    @Test
    void changesOptionsAndGivesARemovedLineItsDefault() throws IOException {
        converge(FILE, "");
        output("groups pause billing");
        output("publish orders/1 {\"id\":1} --qos 1");

        String edited =
                FILE.replace("    retry-for: 3d\n", "")
                        .replace("    deduplicate:\n      id: \"json:id\"\n", "")
                        .replace("    max-members: 5\n", "    max-rate: 10/s\n")
                        .replace("max-age: 7d", "max-age: 2d");

        assertThat(converge(edited, ""))
                .contains(
                        "retry-for: 3d -> 1d",
                        "deduplicate.id: json:id -> none",
                        "max-rate: 0 -> 10/s",
                        "retention.max-age: 7d -> 2d");
        JsonNode billing = api.get("/group?share=billing");
        assertThat(billing.path("paused").asBoolean()).isTrue();
        assertThat(billing.at("/waiting/messages").asInt()).isOne();
    }

    @Test
    void changesTheKeyFilterAndPartitionsAlsoBehindABacklog() throws IOException {
        converge(FILE, "");
        output("publish orders/1 {\"id\":1} --qos 1");
        String edited =
                FILE.replace("topic-level:2", "json:shop")
                        .replace("partitions: 4", "partitions: 2")
                        .replace("orders/#", "orders/+")
                        .replace("mail/#", "post/#");

        assertThat(converge(edited, " --prune"))
                .contains(
                        "key: topic-level:2 -> json:shop",
                        "partitions: 4 -> 2",
                        "filter: mail/# -> post/#");

        assertThat(api.get("/group?share=billing").at("/change/earlier-jobs").asInt()).isOne();
        assertThat(output(apply(FILE) + " --dry-run")).contains("filter: orders/+ -> orders/#");
        converge(edited.replace("retry-for: 3d", "retry-for: 4d"), "");
        api.worker("w", "$share/billing/orders/#").receive();
        api.awaitValue("/group?share=billing", "/filter", "orders/+");
        converge(FILE, "");
    }

    @Test
    void aGroupThatLeavesASharedStreamDoesNotTouchTheOther() throws IOException {
        String both =
                "groups: [{name: a, filter: t/#, key: topic}, {name: b, filter: t/#, key: %s}]";
        output(apply(both.formatted("topic")));

        assertThat(output(apply(both.formatted("json:id"))))
                .isEqualTo("change group b\n  key: topic -> json:id\nMade 1 change.\n");

        assertThat(output(apply(both.formatted("json:id")))).isEqualTo("Nothing to change.\n");
        assertThat(api.get("/group?share=a").path("stream").asString()).isEqualTo("a");
    }

    @Test
    void aMistakeThatOnlyTheBrokerShowsIsNamedWithItsLineAndChangesNothing() throws IOException {
        converge(FILE, "");
        String edited = FILE.replace("retry-for: 3d", "retry-for: 4d");
        Map<String, String> mistakes =
                Map.of(
                        edited.replace("max-attempts: 3", "dead-letter-topic: mail/dead"),
                        ":14: groups[3]: stream mail: dead-letter loop",
                        edited.replace("max-members: 5", "stream: meters"),
                        ":17: groups[3].stream: the group reads stream mail",
                        edited.replace("max-members: 5", "sequence.first: 1"),
                        ":17: groups[3].sequence.first: needs sequence.number",
                        edited.replace("key: topic\n", "key: client-id\n"),
                        ":22: streams[1].key: stream meters has topic",
                        edited.replace("name: audit", "name: new").replace("meters/+", "other/+"),
                        ":4: groups[1].stream: meters does not capture",
                        edited.replace("name: audit", "name: new")
                                .replace("stream: meters", "stream: Meters"),
                        ":4: groups[1].stream: there is no stream Meters; did you mean meters?",
                        edited + "    user: app\n",
                        ":30: acl[2]: the rule is about user names");

        for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
            Cli refused = rotamq(apply(mistake.getKey()));
            assertThat(refused.err()).contains("groups.yaml" + mistake.getValue());
            assertThat(refused.status()).isEqualTo(2);
            assertThat(output("export")).isEqualTo(FILE);
        }
    }

    @Test
    void deletesOnlyWithPruneAndUnfinishedJobsOnlyWithDiscard() throws IOException {
        converge(FILE, "");
        output("publish mail/1 a --qos 1");
        output("publish mail/2 b --qos 1");
        String less =
                FILE.substring(0, FILE.indexOf("  - name: mail"))
                        .replaceFirst("(?s)  - name: audit.*?failover\n", "");

        assertThat(output(apply(less + "streams: []\n")))
                .contains("Nothing to change", "only with --prune: group mail, group audit");
        Cli refused = rotamq(apply(less + "streams: []\n") + " --prune");
        assertThat(refused.err())
                .contains("nothing was changed: group mail has 2 unfinished jobs", "--discard");
        assertThat(output("export")).isEqualTo(FILE);

        assertThat(output(apply(less + "streams: []\n") + " --prune --discard"))
                .contains(
                        "delete group mail", "gives up 2 unfinished jobs", "delete stream meters");
        assertThat(output("export")).isEqualTo(less + FILE.substring(FILE.indexOf("\nacl:")));
        assertThat(output("streams list")).contains("billing-dead").doesNotContain("mail");
    }

    @Test
    void keepsADeclaredStreamWhenItsLastGroupIsPruned() throws IOException {
        String stream =
                "\n"
                        + "streams:\n"
                        + "  - name: s\n"
                        + "    topics: [t]\n"
                        + "    retention:\n"
                        + "      until-acknowledged: true\n";
        output(apply("groups: [{name: a b, filter: t, stream: s}]" + stream));

        assertThat(converge("groups: []\n" + stream, " --prune")).contains("delete group a b");
    }

    @Test
    void putsAllAccessRulesInForceAtOnce() throws IOException {
        RawClient subscriber = api.worker("s", "b/#");
        String rules = "groups: []\n\nacl:\n  - topic: \"a/#\"\n  - topic: \"b/#\"\n";
        assertThat(rotamq(apply(rules)).err()).contains("nothing was changed", "--force");

        converge(rules, " --force");

        api.client("p").send(PublishPacket.of("b/1", "still subscribed"));
        assertThat(subscriber.expect(Type.PUBLISH).text()).isEqualTo("still subscribed");
        assertThat(output(apply("acl: [{topic: c}, {topic: b/#}]")))
                .contains("add access rule allow all c", "--prune: access rule allow all a/#");
        assertThat(api.get("/acl").findValuesAsString("topic")).containsExactly("a/#", "c", "b/#");
        assertThat(converge("groups: []\n\nacl:\n  - topic: \"b/#\"\n  - topic: c\n", " --prune"))
                .contains("remove access rule allow all a/#", "in the order of the file");
        assertThat(api.call("PATCH", "/acl", "{'rules': []}").path("after")).hasSize(2);
    }

    @Test
    void makesAPlainGroupDurableWithItsBacklog() throws IOException {
        api.worker("w", "$share/mail/mail/#");
        output("groups set mail --strategy hash_topic --max-attempts 2");
        output("groups pause mail");
        output("publish mail/1 a --qos 1");

        output(apply("groups: [{name: mail, filter: mail/#, start: earliest}]"));

        assertThat(output("export")).isEqualTo("groups:\n  - name: mail\n    filter: \"mail/#\"\n");
        api.awaitValue("/group?share=mail", "/waiting/messages", 1);
    }

    @Test
    void exportsGroupsThatShareOrOverlapStreamsSoThatAnotherBrokerGetsTheSame() throws IOException {
        output("groups create z orders/# --key topic");
        output("groups create y orders/# --key topic --max-running 2");
        output("groups create x orders/eu/# --stream x --type key_shared");
        String exported = output("export");
        api.close();
        api = new ApiBroker("storage.enabled=true", "node.data=" + directory.resolve("other"));

        converge(exported, "");
    }
}
