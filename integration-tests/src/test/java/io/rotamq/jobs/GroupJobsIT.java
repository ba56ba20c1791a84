package io.rotamq.jobs;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.TestGroup;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** An operator lists a pool's jobs, follows one, and retries or skips those that are failing. */
class GroupJobsIT {
    /** A job that has failed stays so until the test acts. */
    private static final String SLOW = " --retry-delay 1h --max-retry-delay 1h";

    private static ApiBroker api;

    /** Has one waiting job, and is only sent requests that are refused. */
    private static TestGroup idle;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = TestGroup.broker(data);
        idle = TestGroup.pool(api, "--key topic");
        idle.publish(1, 1);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @Test
    void listsJobsByStateAndKeyWithWhatAnOperatorNeeds() {
        TestGroup group = TestGroup.pool(api, "--key topic-level:2" + SLOW);
        RawClient worker = group.worker("a");
        group.publish(7, 3);
        fail(worker, "connection refused");
        worker.delivery();
        group.await("/failing/jobs", 1);

        JsonNode failing = jobs(group, "&state=failing").at("/items/0");
        assertThat(failing.path("key").asString()).isEqualTo("0");
        assertThat(failing.path("last-error").asString()).isEqualTo("connection refused");
        assertThat(failing.path("next-try").asString())
                .isGreaterThan(failing.path("failing-since").asString());
        assertThat(offsets(group, "&state=failing")).containsExactly(0);
        assertThat(offsets(group, "&state=running")).containsExactly(1);
        assertThat(offsets(group, "&state=waiting")).containsExactly(2, 3, 4, 5, 6);
        assertThat(offsets(group, "&key=0")).containsExactly(0, 3, 6);
        assertThat(offsets(group, "&key=nobody")).isEmpty();
        assertThat(group.output("groups jobs NAME --state failing"))
                .containsPattern(
                        failing.path("id").asString()
                                + " +0 +1 +\\w+ +in 59m +\\d +connection refused")
                .contains("Listed 1. The backlog is 7: 5 waiting, 1 running, 1 failing.");
        assertThat(group.output("groups jobs NAME --state running")).contains(group.name + "-a");
        assertThat(group.output("groups jobs NAME --limit 2"))
                .contains("Listed 2.", "raise --limit");
        assertThat(group.metric("failing_jobs")).isEqualTo("1.0");
        assertThat(group.metric("parked_jobs")).isEqualTo("0.0");
        group.await("/failing/last-error", "connection refused");
        eventually(() ->
                assertThat(Double.parseDouble(group.metric("oldest_failure_seconds")))
                        .isPositive());
        assertThat(group.problems()).doesNotContain("failing_jobs");
    }

    @Test
    void pagesOverAllPartitionsOldestFirstAndLeavesOutTheJobsOfOtherFilters() {
        TestGroup group = TestGroup.pool(api, "--key topic --partitions 5");
        group.output("groups create NAME-part NAME/3 --stream NAME");
        group.publish(120, 12);

        List<JsonNode> all = items(group, "&limit=7");

        assertThat(all)
                .extracting(job -> job.path("id").asString())
                .hasSize(120)
                .doesNotHaveDuplicates();
        assertThat(all).extracting(job -> Instant.parse(job.path("time").asString())).isSorted();
        assertThat(api.get("/group/jobs?share=" + group.name + "-part").path("items"))
                .hasSize(10)
                .allMatch(job -> job.path("topic").asString().endsWith("/3"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"key_shared", "failover", "shared"})
    void aRetryEndsTheDelayAndKeepsTheAttempts(String type) {
        TestGroup group = TestGroup.pool(api, "--key topic --type " + type + SLOW);
        RawClient worker = group.worker("a");
        group.publish(1, 1);
        fail(worker, "first");
        group.await("/failing/jobs", 1);
        String id = firstId(group);

        assertThat(group.output("groups jobs NAME --retry all"))
                .contains("another attempt now: 1.");
        Received second = worker.delivery();
        assertThat(group.cli("groups jobs NAME --retry " + id).err()).contains("is running");
        assertThat(group.output("groups jobs NAME --retry all"))
                .contains("now: 0.", "was running: 1.");
        reject(worker, second, "second");
        api.awaitValue(path(group, id), "/attempts", 2);
        assertThat(group.output("groups job NAME " + id))
                .containsSubsequence("failing for", "job 0", "first", "second");

        group.output("groups jobs NAME --retry " + id);
        worker.acknowledge(worker.delivery());
        api.awaitValue(path(group, id), "/state", "done");
        assertThat(group.metric("failing_jobs")).isEqualTo("0.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"key_shared", "failover"})
    void aJobIsFollowedByOneIdThroughSkipsAndRedrivesUntilItIsDone(String type) {
        TestGroup group = TestGroup.pool(api, "--key topic --type " + type + SLOW);
        group.publish(2, 1);
        String id = firstId(group);
        assertThat(state(group, id)).isEqualTo("waiting");
        RawClient worker = group.worker("a");
        Received first = worker.delivery();
        assertThat(state(group, id)).isEqualTo("running");
        reject(worker, first, "exit status 2: no database");
        api.awaitValue(path(group, id), "/state", "failing");

        assertThat(group.output("groups jobs NAME --skip " + id))
                .contains("dead letters: 1. Failing now: 0.");
        assertThat(state(group, id)).isEqualTo("dead");
        Received next = worker.delivery();
        assertThat(next.text()).isEqualTo("job 1");
        worker.acknowledge(next);
        api.awaitValue("/streams/" + group.name, "/messages", 0);
        assertThat(group.output("groups job NAME " + id))
                .containsSubsequence(
                        "dead",
                        "skipped at",
                        "awaits a decision",
                        "job 0",
                        "exit status 2: no database");
        assertThat(group.output("groups dead-letters NAME"))
                .contains(id, "skipped: exit status 2: no database");

        group.output("groups dead-letters NAME --redrive all");
        fail(worker, "still none");
        api.awaitValue(path(group, id), "/last-error", "still none");
        assertThat(api.get(path(group, id)).at("/dead-letter/decision").asString())
                .isEqualTo("redriven");
        group.output("groups jobs NAME --skip " + id);
        assertThat(state(group, id)).isEqualTo("dead");

        group.output("groups dead-letters NAME --redrive all");
        worker.acknowledge(worker.delivery());
        api.awaitValue(path(group, id), "/state", "done");
        assertThat(state(group, group.name + "/0/0")).isEqualTo("done");
    }

    @Test
    void aSkipAndADiscardSurviveARestartAndTheJobStaysDead(@TempDir Path data) {
        String path;
        String name;
        try (ApiBroker first = TestGroup.broker(data)) {
            TestGroup group = TestGroup.pool(first, "--key topic" + SLOW);
            name = group.name;
            group.publish(1, 1);
            fail(group.worker("a"), "broken");
            group.await("/failing/jobs", 1);
            path = path(group, first.get("/group/jobs?share=" + name).at("/items/0/id").asString());
            group.output("groups jobs NAME --skip all");
            group.output("groups dead-letters NAME --discard all --yes");
        }
        try (ApiBroker second = TestGroup.broker(data)) {
            JsonNode job = second.get(path);
            assertThat(job.path("state").asString()).isEqualTo("dead");
            assertThat(job.at("/dead-letter/decision").asString()).isEqualTo("discarded");
            assertThat(second.get("/group/jobs?share=" + name).path("items")).isEmpty();
        }
    }

    @Test
    void skippingAllSparesTheJobsThatFailAfterItBeganAndThoseOfOtherKeys() {
        TestGroup group = TestGroup.pool(api, "--key topic-level:2 --partitions 2" + SLOW);
        RawClient worker = group.worker("a");
        group.publish(8, 4);
        IntStream.range(0, 4).forEach(_ -> fail(worker, "down"));
        group.await("/failing/jobs", 4);

        assertThat(group.output("groups jobs NAME --skip all --key 3"))
                .contains("letters: 1. Failing now: 3.");
        String begun = System.currentTimeMillis() - 1 + ".0.0";
        fail(worker, "later");
        group.await("/failing/jobs", 4);
        JsonNode rest =
                api.call(
                        "POST",
                        "/group/jobs/skip?share=" + group.name,
                        "{'all':true,'cursor':'" + begun + "'}");

        assertThat(rest.path("skipped").asInt()).isEqualTo(3);
        assertThat(items(group, "&state=failing"))
                .extracting(job -> job.path("last-error").asString())
                .containsExactly("later");
        group.await("/dead-letters/waiting", 4);
    }

    @Test
    void saysWhichOfTheNamedJobsItLeftOutAndWhy() {
        TestGroup group = TestGroup.pool(api, "--key topic" + SLOW);
        RawClient worker = group.worker("a");
        group.publish(4, 3);
        String prefix = firstId(group).replaceFirst("0$", "");
        fail(worker, "down");
        worker.acknowledge(worker.delivery());
        worker.delivery();

        Cli result =
                group.cli(
                        "groups jobs NAME --skip "
                                + String.join(
                                        ",",
                                        IntStream.of(0, 0, 1, 2, 3, 9)
                                                .mapToObj(each -> prefix + each)
                                                .toList()));

        assertThat(result.out()).contains("dead letters: 1.");
        assertThat(result.err())
                .contains(
                        prefix + "1 is finished",
                        prefix + "2 is running",
                        prefix + "3 is waiting",
                        prefix + "9 is unknown");
    }

    @Test
    void usersTextCannotControlTheTerminal() {
        TestGroup group = TestGroup.pool(api, "--key user-property:key" + SLOW);
        RawClient worker = group.worker("a");
        api.client(ConnectPacket.v5("evil\u202e"))
                .publish(group.name + "/\u202e", "\u001b[2J\nline", 1);
        fail(worker, "bad \u202e %s %n");
        group.await("/failing/jobs", 1);
        String id = firstId(group);
        String failing = group.output("groups jobs NAME") + group.output("groups job NAME " + id);
        group.output("groups jobs NAME --skip all");
        String letter =
                api.get("/group/dead-letters?share=" + group.name).at("/items/0/id").asString();

        assertThat(List.of(failing, group.output("groups dead-letters NAME --show " + letter)))
                .allSatisfy(text ->
                        assertThat(text)
                                .contains("\\u001b[2J\\u000aline", "evil\\u202e", "%s %n")
                                .doesNotContain("\u001b", "\u202e"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    job NAME 17                          | 2 | is not the id of a job, such as
                    job NAME 1-0-0                       | 1 | has never had a job 1-0-0
                    job NAME NAME/7/0                    | 1 | has never had a job
                    job NAME other/0/0                   | 2 | is not in the group's stream, which is
                    job NAME NAME/0/99                   | 1 | has never had a job
                    jobs NAME --skip NAME/0/0            | 1 | is waiting; only a failing job can be skipped
                    jobs NAME --retry all,1-0-0          | 2 | "all" is not the id of a job
                    jobs NAME --state done               | 2 | --state
                    jobs NAME --skip all --retry all     | 2 | only one of
                    jobs NAME --skip all --state waiting | 2 | only failing jobs
                    jobs NAME --skip all --limit 1       | 2 | --limit is for listing
                    jobs NAME --skip all --key=          | 2 | --key is empty
                    jobs NAME --skip 1-0-0 --key k       | 2 | --key goes with all
                    """)
    void aRefusalNamesItsCause(String command, int status, String cause) {
        Cli result = idle.cli("groups " + command);

        assertThat(result.err()).contains(cause);
        assertThat(result.status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    GET  | jobs      | &cursor=x.y             |                           | cursor
                    GET  | jobs      | &limit=1001             |                           | limit
                    GET  | job       | &id=                    |                           | id
                    POST | jobs/skip | &                       | {}                        | either
                    POST | jobs/skip | &                       | {'all':true,'key':''}     | key
                    POST | jobs/skip | &                       | {'all':true,'keys':'a'}   | unknown
                    POST | jobs/skip | &                       | {'all':true,'cursor':'x'} | cursor
                    POST | jobs/skip | &                       | {'ids':[]}                | 1 to 1000
                    """)
    void theRoutesRefuseBadRequests(
            String method, String route, String query, String body, String cause) {
        var answer =
                api.send(
                        method,
                        "/api/v1/group/" + route + "?share=" + idle.name + query,
                        body == null ? "" : body);

        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).contains(cause);
    }

    @Test
    void aPlainGroupSaysHowToGetIds() {
        TestGroup group = new TestGroup(api, "plain", "random");
        group.offlineWorker();

        assertThat(group.cli("groups jobs NAME").err())
                .contains("is a plain group", "make-durable");
    }

    static void fail(RawClient worker, String error) {
        reject(worker, worker.delivery(), error);
    }

    private static void reject(RawClient worker, Received job, String error) {
        worker.send(AckPacket.puback(job.packetId()).code(0x80).user("rotamq-error", error));
    }

    private static JsonNode jobs(TestGroup group, String query) {
        return api.get("/group/jobs?share=" + group.name + query);
    }

    private static List<JsonNode> items(TestGroup group, String query) {
        List<JsonNode> all = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = jobs(group, query + "&cursor=" + cursor);
            page.path("items").forEach(all::add);
            cursor = page.path("next-cursor").asString("");
        } while (!cursor.isEmpty());
        return all;
    }

    private static List<Integer> offsets(TestGroup group, String query) {
        return items(group, query + "&limit=2").stream()
                .map(job -> job.path("offset").asInt())
                .toList();
    }

    private static String firstId(TestGroup group) {
        return items(group, "").getFirst().path("id").asString();
    }

    private static String path(TestGroup group, String id) {
        return "/group/job?share=" + group.name + "&id=" + id;
    }

    private static String state(TestGroup group, String id) {
        return api.get(path(group, id)).path("state").asString();
    }
}
