package io.rotamq.jobs;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.durablegroup.change.RunningChanges;
import io.rotamq.core.stream.Streams;
import io.rotamq.groups.TestGroup;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.lang.management.ManagementFactory;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Requests that are under way while a group's change ends, and it moves to its new stream. */
class EndOfChangeIT {
    private static ApiBroker api;

    private TestGroup group;
    private RawClient worker;
    private Received earlierJob;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = TestGroup.broker(data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    GET   | /group?share=NAME            | ""                                | /durable                  | true
                    GET   | /groups?search=NAME          | ""                                | /items/0/durable          | true
                    GET   | /group/jobs?share=NAME       | ""                                | /unavailable-partitions   | []
                    POST  | /group/pause?share=NAME      | {}                                | /paused                   | true
                    POST  | /group/jobs/skip?share=NAME  | {'all':true}                      | /skipped                  | 0
                    POST  | /group/seek?share=NAME       | {'to':'earliest','dry-run':true}  | /waiting/messages         | 2
                    PATCH | /group?share=NAME            | {'max-attempts':7}                | /settings/max-attempts    | 7
                    PATCH | /sharing/rules               | {'share':'NAME','max-attempts':7} | /groups                   | 1
                    """)
    void aRequestFollowsTheGroup(
            String method, String path, String body, String field, String expected) {
        create("--key topic");
        beginChange();

        JsonNode answer = succeeded(sendAsChangeEnds(method, path, body));

        assertThat(answer.at(field)).as("%s", answer).hasToString(expected);
        assertThat(answer.toString()).doesNotContain("partitions_unavailable");
        group.await("/stream", group.name + "-2");
        group.await("/waiting/messages", 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--key topic", "--key topic --keep 1h"})
    void aDeletionRemovesTheGroupAndItsNewStream(String flags) {
        create(flags);
        beginChange();

        JsonNode answer =
                succeeded(sendAsChangeEnds("DELETE", "/group?share=NAME&discard=true", ""));

        assertThat(answer.path("dropped").asInt()).isEqualTo(2);
        assertThat(api.broker.node().streams().catalog().find(group.name + "-2")).isEmpty();
    }

    @Test
    void aDeletionIsStillRefusedForTheLaterJobs() {
        create("--key topic");
        beginChange();

        assertThat(sendAsChangeEnds("DELETE", "/group?share=NAME", "").body())
                .contains("2 unfinished jobs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'all':true}", "{'all':true,'error':'bad'}"})
    void aRedriveFindsTheDeadLettersUnderTheNewFilter(String body) {
        create("--key topic --max-attempts 1");
        group.publish(1, 1);
        GroupJobsIT.fail(worker, "bad");
        group.await("/dead-letters/waiting", 1);
        beginChange();

        JsonNode answer =
                succeeded(
                        sendAsChangeEnds(
                                "POST",
                                "/group/dead-letters/redrive?share=NAME&filter=NAME/%23",
                                body));

        assertThat(answer.path("redriven").asInt()).isOne();
        group.await("/waiting/messages", 3);
    }

    private void create(String flags) {
        group = TestGroup.pool(api, flags);
        worker = group.worker("a");
    }

    /** Leaves the group with one earlier job, which is running, and two later ones. */
    private void beginChange() {
        group.publish(1, 1);
        earlierJob = worker.delivery();
        group.output("groups set NAME --filter NAME/+ --discard");
        group.await("/change/waits-for", "jobs");
        group.publish(2, 1);
    }

    /**
     * Both the request and the change's last step need the monitor of the streams. Holding it makes
     * them meet, which by chance they rarely do.
     */
    private HttpResponse<String> sendAsChangeEnds(String method, String path, String body) {
        Streams streams = api.broker.node().streams();
        CompletableFuture<HttpResponse<String>> response;
        synchronized (streams) {
            worker.acknowledge(earlierJob);
            eventually(() -> assertThat(isChangeBlocked()).isTrue());
            response =
                    CompletableFuture.supplyAsync(() ->
                            api.send(
                                    method,
                                    "/api/v1" + path.replace("NAME", group.name),
                                    body.replace("NAME", group.name)));
            // Round trips that need no monitor let the request get as far as it can.
            for (int i = 0; i < 20; i++) {
                api.get("/whoami");
            }
        }
        return response.join();
    }

    private static boolean isChangeBlocked() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
                .filter(thread -> thread.getThreadState() == Thread.State.BLOCKED)
                .flatMap(thread -> Arrays.stream(thread.getStackTrace()))
                .anyMatch(frame ->
                        frame.getClassName().startsWith(RunningChanges.class.getPackageName()));
    }

    private static JsonNode succeeded(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return ApiBroker.json(response.body());
    }
}
