package io.rotamq.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.TestGroup;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What a purge covers, what it leaves alone, and what it says beforehand. */
class PurgeScopeIT {
    private static final String FLAGS = " --key topic-level:2 --max-attempts 1";

    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = TestGroup.broker(data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static Cli run(String line) {
        Cli result = Cli.run(Map.of("ROTAMQ_ADMIN", api.url()), line.split(" ", -1));
        assertThat(result.status()).as(result.err()).isZero();
        return result;
    }

    private static void publish(String topic, String payload) {
        try (RawClient device = api.client("device")) {
            device.publish(topic, payload, 1);
        }
    }

    private static JsonNode group(String share) {
        return api.get("/group?share=" + share);
    }

    /** The group's next job becomes a dead letter. */
    private static void reject(String share) {
        String path = "/group?share=" + share;
        long letters = letters(share);
        RawClient worker =
                api.worker(share, "$share/" + share + "/" + group(share).path("filter").asString());
        GroupJobsIT.fail(worker, "bad");
        api.awaitValue(path, "/dead-letters/waiting", letters + 1);
        api.awaitValue(path, "/waiting/messages", 0);
        worker.unsubscribe("$share/" + share + "/" + group(share).path("filter").asString());
        worker.leave();
    }

    private static long letters(String share) {
        return group(share).at("/dead-letters/waiting").asLong();
    }

    private static void createWithLetter(String share, String topic) {
        run("groups create " + share + " " + share + "/#" + FLAGS);
        publish(share + "/" + topic, "job");
        reject(share);
    }

    @Test
    void leavesTheDeadLettersOfAGroupWithASimilarName() {
        createWithLetter("line", "m17");
        createWithLetter("line-2", "m17");
        run("groups set line-2 --partitions 2 --wait");
        run("groups set line --partitions 2 --wait");

        assertThat(run("streams purge --yes line --key m17").out()).contains("1 dead letter.");

        assertThat(letters("line")).isZero();
        assertThat(letters("line-2")).isOne();
        assertThat(run("streams purge --yes line-2 --key m17").out()).contains("1 dead letter.");
        assertThat(letters("line-2")).isZero();
    }

    @Test
    void leavesTheDeadLettersOfAnotherStreamThatHadItsName() {
        createWithLetter("press", "m17");
        run("groups set press --partitions 2 --wait");
        run("streams create press --topics other/# --key topic-level:2");
        run("groups create other other/# --stream press" + FLAGS);
        publish("other/m17", "job");
        reject("other");

        Cli purge = run("streams purge --yes press --key m17");

        assertThat(purge.out()).contains("1 dead letter.");
        assertThat(purge.err()).contains("is not that of the group $share/press/", "press-2");
        assertThat(letters("press")).isOne();

        publish("other/m17", "job");
        reject("other");
        run("groups set other --partitions 2 --wait");
        run("streams delete press --discard");
        assertThat(
                        Cli.run(
                                        "streams", "purge", "--yes", "press", "--key", "m17",
                                        "--admin", api.url())
                                .err())
                .contains("several deleted streams had the name press");
        assertThat(run("streams purge --yes press-2 --key m17").out()).contains("1 dead letter.");
        assertThat(letters("other")).isOne();
    }

    @Test
    void leavesTheDeadLettersOfAGroupThatLeftTheSameStream() {
        run("groups create mill mill/#" + FLAGS);
        run("groups create audit mill/# --stream mill" + FLAGS);
        publish("mill/m17", "job");
        reject("mill");
        reject("audit");
        run("groups set audit --partitions 2 --wait");
        run("groups set mill --partitions 2 --wait");

        assertThat(run("streams purge --yes mill-2 --key m17").out()).contains("1 dead letter.");

        assertThat(letters("audit")).isOne();
    }

    @Test
    void aLetterFromADeletedStreamOfTheSameNameGoesByThePresentKey() {
        createWithLetter("oven", "m17/left");
        run("groups delete oven");
        run("groups create oven oven/# --key topic-level:3");

        assertThat(run("streams purge --yes oven --key m17").out()).contains("0 dead letters");
        run("groups dead-letters oven --redrive all");

        assertThat(api.get("/group/jobs?share=oven").at("/items/0/key").asString())
                .isEqualTo("left");
    }

    @Test
    void aDryRunNamesTheGroupsWhoseJobsWouldGoAndDropsNone() {
        createWithLetter("saw", "m17");
        run("groups create count saw/# --stream saw" + FLAGS);
        publish("saw/m17", "earlier");
        publish("saw/m18", "earlier");

        assertThat(run("groups purge saw --dry-run").out()).contains("would be purged: 2");
        assertThat(run("streams purge saw --key m17 --dry-run").out())
                .contains(
                        "Would purge",
                        "2 unfinished jobs and 1 dead letter",
                        "1 unfinished job of $share/count/saw/#, and 1 unfinished job of"
                                + " $share/saw/saw/#");

        assertThat(group("saw").at("/waiting/messages").asInt()).isEqualTo(2);
        assertThat(letters("saw")).isOne();
        assertThat(run("streams purge --yes saw --key m17").out())
                .contains("2 unfinished jobs and 1 dead letter");
    }

    @Test
    void saysWhatTheKeysLookLikeIfNoMessageHasTheKey() {
        run("groups create meters meters/# --key topic");
        assertThat(run("streams purge --yes meters --key m17").err()).contains("its whole topic");
        publish("meters/m16", "job");
        publish("meters/m17", "job");

        assertThat(run("streams purge --yes meters --key m17").err())
                .contains("its whole topic, such as \"meters/m17\"");
        assertThat(run("streams purge --yes meters --key meters/m17").err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "level, topic-level:2, 0",
        "client, client-id, 0",
        "field, json:id, 0",
        "cut, json:id, 2000"
    })
    void removesTheKeysPayloadsFromTraces(String share, String rule, int padding) {
        run(
                "groups create %s %<s/# --key %s --max-attempts 1 --dead-letter-topic dead/%1$s"
                        .formatted(share, rule));
        String trace =
                "/traces/"
                        + api.call("POST", "/traces", "{'payloads':true,'filter':'#'}")
                                .path("id")
                                .asString();
        for (String key : List.of("m17", "m18")) {
            try (RawClient device = api.client(key)) {
                String pad = " ".repeat(key.equals("m17") ? padding : 0);
                device.publish(
                        share + "/" + key,
                        "{\"v\":\"of-%s\",%s\"id\":\"%1$s\"}".formatted(key, pad),
                        1);
                device.publish("elsewhere/" + key, "unrelated-" + key, 1);
            }
            reject(share);
        }
        run("streams purge " + share + " --key m17 --dry-run");
        List<String> before = api.get(trace).findValuesAsString("payload");
        assertThat(before).filteredOn(each -> each.contains("of-m17")).hasSizeGreaterThan(1);

        run("streams purge --yes " + share + " --key m17");

        assertThat(api.get(trace).findValuesAsString("payload"))
                .contains("unrelated-m17")
                .isEqualTo(before.stream().filter(each -> !each.contains("of-m17")).toList());
        api.call("DELETE", trace, "");
    }
}
