package io.rotamq.jobs;

import static io.rotamq.testkit.ApiBroker.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.TestGroup;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Dead letters are sorted, searched, grouped by their error, and decided by it. */
class DeadLetterSearchIT {
    private static final String TIMEOUT = "HTTP 504: request # timed out";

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
    @ValueSource(strings = {"plain", "durable"})
    void groupsByErrorAndRedrivesOrDiscardsOneGroup(String kind) {
        TestGroup group = new TestGroup(api, kind, "failover");
        RawClient worker = giveUp(group, 6);

        JsonNode errors = api.get("/group/dead-letters/errors?limit=1&share=" + group.name);
        assertThat(errors.at("/items/0/error").asString()).isEqualTo(TIMEOUT);
        assertThat(errors.at("/items/0/count").asInt()).isEqualTo(4);
        assertThat(errors.path("other").asInt()).isEqualTo(2);
        assertThat(group.output("groups dead-letters NAME --errors"))
                .containsPattern("2 .* HTTP 400: Bad Reading")
                .contains("6 in all");
        assertThat(payloads(group, "&error=" + encoded(TIMEOUT))).containsExactly(1, 2, 4, 5);

        JsonNode some =
                api.call(
                        "POST",
                        "/group/dead-letters/discard?share=" + group.name,
                        "{'all':true,'limit':1,'error':'" + TIMEOUT + "'}");
        assertThat(some.path("remaining").asInt()).isEqualTo(3);
        assertThat(decide(group, "--redrive", "HTTP 400: Bad Reading"))
                .contains("redriven: 2; 0 left with that error.");
        worker.acknowledge(worker.delivery());
        assertThat(worker.delivery().text()).isEqualTo("job 3");
        assertThat(decide(group, "--discard", "no such error")).contains("discarded: 0; 0 left");
        assertThat(payloads(group, "")).containsExactly(2, 4, 5);
    }

    @Test
    void pagesNewestFirstAndSearchesAmongTheLettersOfOtherGroups() {
        TestGroup group = new TestGroup(api, "durable", "failover");
        giveUp(group, 70);
        giveUp(new TestGroup(api, "durable", "failover"), 3);

        assertThat(payloads(group, "&order=newest"))
                .isEqualTo(IntStream.range(0, 70).boxed().toList().reversed());
        assertThat(payloads(group, "&order=newest&search=JOB%206"))
                .containsExactly(69, 68, 67, 66, 65, 64, 63, 62, 61, 60, 6);
        assertThat(payloads(group, "&search=bad%20reading")).hasSize(24);
        assertThat(payloads(group, "&search=" + group.name + "/69")).containsExactly(69);
        assertThat(group.output("groups dead-letters NAME --newest-first --limit 1"))
                .contains("job 69", "1 of 70");
    }

    @Test
    void aLetterShowsItsAttempts() {
        TestGroup group = TestGroup.pool(api, "--max-attempts 7 --retry-delay 0");
        RawClient worker = group.worker("a");
        group.publish(1, 1);
        IntStream.rangeClosed(1, 7).forEach(each -> GroupJobsIT.fail(worker, "try " + each));
        group.await("/dead-letters/waiting", 1);

        JsonNode letter = api.get("/group/dead-letters?share=" + group.name).at("/items/0");

        assertThat(letter.path("history").findValuesAsString("error"))
                .containsExactly("try 1", "try 4", "try 5", "try 6", "try 7");
        assertThat(group.output("groups dead-letters NAME --show " + letter.path("id").asString()))
                .containsSubsequence(
                        letter.path("job-id").asString(),
                        "job 0",
                        group.name + "-a",
                        "try 1",
                        "try 7");
        assertThat(group.cli("groups dead-letters NAME --show other:0:0").err())
                .contains("has no dead letter");
    }

    @Test
    void anArchiveOfAllTopicsDoesNotDoubleTheLetters(@TempDir Path data) {
        try (ApiBroker own = TestGroup.broker(data)) {
            TestGroup group = TestGroup.pool(own, "--max-attempts 1 --dead-letter-topic failed");
            group.output("groups create archive #");
            group.publish(1, 1);
            GroupJobsIT.fail(group.worker("a"), "broken");
            own.awaitValue("/streams/archive", "/messages", 2);

            group.await("/dead-letters/waiting", 1);
        }
    }

    @Test
    void anEmptyErrorDoesNotMeanAll() {
        TestGroup group = new TestGroup(api, "durable", "failover");
        giveUp(group, 1);

        assertThat(group.cli("groups dead-letters NAME --discard all --error=").err())
                .contains("--error needs a text");
        assertThat(
                        api.send(
                                        "POST",
                                        "/api/v1/group/dead-letters/discard?share=" + group.name,
                                        "{'all':true,'error':''}")
                                .statusCode())
                .isEqualTo(400);
        assertThat(payloads(group, "")).containsExactly(0);
    }

    /** Every third job has another error. */
    private static RawClient giveUp(TestGroup group, int jobs) {
        RawClient worker = group.worker("a");
        boolean durable = group.view().hasNonNull("stream");
        group.output(
                "groups set NAME --max-attempts 1 "
                        + (durable ? "--retry-for 0" : "--on-reject redeliver"));
        group.publish(jobs, jobs);
        for (int i = 0; i < jobs; i++) {
            GroupJobsIT.fail(
                    worker,
                    i % 3 == 0
                            ? "HTTP 400: Bad Reading"
                            : "HTTP 504: request a" + i + "-beef timed out");
        }
        group.await("/dead-letters/waiting", jobs);
        return worker;
    }

    private static String decide(TestGroup group, String flag, String error) {
        return Cli.run(
                        Map.of("ROTAMQ_ADMIN", api.url()),
                        "groups",
                        "dead-letters",
                        group.name,
                        flag,
                        "all",
                        "--error",
                        error)
                .out();
    }

    private static List<Integer> payloads(TestGroup group, String query) {
        List<Integer> all = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page =
                    api.get(
                            "/group/dead-letters?limit=9&share="
                                    + group.name
                                    + query
                                    + "&cursor="
                                    + cursor);
            page.path("items")
                    .forEach(each ->
                            all.add(
                                    Integer.parseInt(
                                            each.path("payload")
                                                    .asString()
                                                    .substring("job ".length()))));
            cursor = page.path("next-cursor").asString("");
        } while (!cursor.isEmpty());
        return all;
    }
}
