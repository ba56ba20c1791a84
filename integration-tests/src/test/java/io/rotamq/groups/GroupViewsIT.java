package io.rotamq.groups;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Lists, details, metrics and explanations show what is really in force. */
class GroupViewsIT {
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
    void everyViewShowsTheTypeAndBacklogOfAGroupWithoutWorkers(String kind) {
        TestGroup group = new TestGroup(api, kind, "key_shared");
        if (kind.equals("plain")) {
            group.offlineWorker();
        }
        group.publish(437, 7);

        group.await("/waiting/messages", 437);
        group.await("/scale/useful-workers", 7);
        for (JsonNode view :
                List.of(
                        api.get("/groups?sort=backlog&problems=true&search=" + group.name)
                                .at("/items/0"),
                        ApiBroker.json(group.output("groups show NAME NAME/# --json")))) {
            assertThat(view.path("strategy").asString()).isEqualTo("key_shared");
            assertThat(view.path("durable").asBoolean()).isEqualTo(kind.equals("durable"));
            assertThat(view.at("/waiting/messages").asInt()).isEqualTo(437);
            assertThat(view.path("problems").findValuesAsString("kind"))
                    .containsExactly("no_workers");
        }
        assertThat(group.output("groups list"))
                .containsPattern(group.name + "/# +key_shared +[01] +0 +437 ")
                .contains("437 messages wait");
        assertThat(group.output("groups list --json")).contains(group.name);
        assertThat(group.output("groups show NAME"))
                .contains(kind, "437 messages", "0 connected, 7 could be busy", "Start a worker");
        assertThat(group.metric("backlog_messages")).isEqualTo("437.0");
        assertThat(group.metric("useful_workers")).isEqualTo("7.0");
        eventually(() ->
                assertThat(Double.parseDouble(group.metric("oldest_job_seconds"))).isPositive());
    }

    @Test
    void theMetricsHaveTheVersionTheHealthAndTheFreeDisk() {
        assertThat(api.send("GET", "/metrics", "").body())
                .contains(
                        "rotamq_health{state=\"ready\"} 1.0",
                        "rotamq_health{state=\"degraded\"} 0.0",
                        "rotamq_build_info{version=")
                .containsPattern("\nrotamq_disk_free_bytes [1-9]");
    }

    @Test
    void countsNoMoreUsefulWorkersThanMayRun() {
        TestGroup group = TestGroup.pool(api, "--max-running 3");
        group.publish(50, 50);
        group.await("/waiting/messages", 50);

        assertThat(group.view().at("/scale/useful-workers").asInt()).isEqualTo(3);
    }

    @Test
    void sortsDurableGroupsByTheirLag() {
        TestGroup small = new TestGroup(api, "plain", "random");
        TestGroup large = new TestGroup(api, "durable", "shared");
        small.offlineWorker();
        small.publish(2, 1);
        large.publish(3, 1);

        eventually(() ->
                assertThat(api.all("/groups?sort=backlog&limit=2", "share"))
                        .containsSubsequence(large.name, small.name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "durable"})
    void showsTheStandbyAndTheRunningJob(String kind) {
        TestGroup group = new TestGroup(api, kind, "failover");
        RawClient first = group.worker("a");
        group.await("/members/0/state", "active");
        group.worker("b");
        group.publish(3, 3);
        first.acknowledge(first.delivery());
        first.delivery();

        group.await("/members/1/state", "standby");
        group.await("/members/0/in-flight", 1);
        group.await("/acknowledged", 1);
        group.await("/scale/useful-workers", 1);
        eventually(() -> {
            JsonNode view = group.view();
            assertThat(view.at("/members/0/longest-running-seconds").asDouble()).isPositive();
            assertThat(view.at("/scale/job-seconds").isNumber()).isTrue();
            assertThat(view.path("jobs").findValuesAsString("offset"))
                    .isEqualTo(kind.equals("durable") ? List.of("1") : List.of());
        });
        assertThat(group.output("groups show NAME")).containsPattern("-b .* standby");
        assertThat(group.metric("jobs_in_flight")).isEqualTo("1.0");
    }

    @Test
    void showsTheUnsettledJobsOfAWorkerWithinTheLimitThatApplies() {
        TestGroup group = TestGroup.pool(api, "--key topic --affinity none");
        RawClient worker = group.explicitWorker("a", 8);
        group.publish(3, 3);
        for (int i = 0; i < 3; i++) {
            worker.acknowledge(worker.delivery());
        }
        worker.ping();

        assertThat(group.output("groups show NAME")).containsPattern("-a .* 3/8 ");
        assertThat(group.metric("window_used")).isEqualTo("3.0");
        assertThat(group.metric("window_size")).isEqualTo("8.0");
    }

    @Test
    void warnsOfAWorkerThatStopsAcknowledgingButNotOfOneThatReports() {
        List<TestGroup> reporting = bothKinds();
        for (TestGroup group : reporting) {
            RawClient worker = group.explicitWorker("slow", 1);
            group.publish(2, 1);
            settleNext(worker, "done");
            settleNext(worker, "extend 1h");
        }

        assertWarnsOfHungWorkers(bothKinds());

        for (TestGroup group : reporting) {
            JsonNode worker = group.view().at("/members/0");
            assertThat(worker.path("longest-running-seconds").asDouble()).isGreaterThan(9);
            assertThat(worker.path("stuck").asBoolean()).isFalse();
            assertThat(group.output("groups show NAME")).doesNotContain("stuck", "warning");
            assertThat(group.output("status")).doesNotContain(group.name);
            assertThat(group.metric("longest_silent_job_seconds")).isEqualTo("0.0");
            assertThat(group.metric("oldest_waiting_job_seconds")).isEqualTo("0.0");
        }
    }

    private static void settleNext(RawClient worker, String result) {
        Received job = worker.delivery();
        worker.acknowledge(job);
        worker.publish(job.properties().users().getLast().value(), result, 0);
    }

    private static List<TestGroup> bothKinds() {
        return List.of(
                new TestGroup(api, "plain", "key_shared"),
                new TestGroup(api, "durable", "key_shared"));
    }

    private static void assertWarnsOfHungWorkers(List<TestGroup> groups) {
        for (TestGroup group : groups) {
            RawClient worker = group.worker("hung");
            group.publish(2, 1);
            worker.acknowledge(worker.delivery());
            worker.delivery();
        }

        for (TestGroup group : groups) {
            group.await("/members/0/stuck", true);
            assertThat(group.output("groups show NAME"))
                    .contains(
                            "warning: Worker " + group.name + "-hung has had a job for",
                            "ack-timeout");
            assertThat(group.view().at("/scale/oldest-job-seconds").asDouble())
                    .isGreaterThanOrEqualTo(10);
            assertThat(Double.parseDouble(group.metric("longest_silent_job_seconds")))
                    .isGreaterThanOrEqualTo(10);
        }
    }

    @Test
    void showsHowMuchOfItsDiskQuotaABacklogUses(@TempDir Path data) {
        try (ApiBroker small =
                new ApiBroker(
                        "storage.enabled=true",
                        "node.data=" + data,
                        "limits.memory=16MiB",
                        "storage.queues.max-bytes=8MiB")) {
            TestGroup group = new TestGroup(small, "plain", "random");
            group.offlineWorker();
            RawClient publisher = small.client("publisher");

            for (int i = 0;
                    i < 150 && group.problems().stream().noneMatch("disk_quota"::equals);
                    i++) {
                publisher.publish(group.name + "/1", "x".repeat(64 << 10), 1);
            }

            assertThat(group.output("groups show NAME"))
                    .containsPattern("on disk +\\d+ messages")
                    .contains("instead of the default limits", "% of its disk quota");
            assertThat(Double.parseDouble(group.metric("disk_bytes")))
                    .isBetween(2e6, Double.parseDouble(group.metric("disk_quota_bytes")));
            assertThat(small.send("GET", "/metrics", "").body())
                    .contains("rotamq_queue_disk_limit_bytes 8388608.0");
        }
    }

    @Test
    void explainNamesSubscribersAndStreamsWithoutAClient() {
        TestGroup group = new TestGroup(api, "plain", "random");
        assertThat(group.output("explain -t NAME/1"))
                .contains("matches no subscriber, group or stream.");
        api.client(group.name + "-dash").subscribe(group.name + "/+", 0);
        group.output("streams create NAME --topic NAME/# --key topic");
        group.worker("a");

        assertThat(group.output("explain -t NAME/1"))
                .contains(
                        "The topic matches 1 subscriber, 1 group and stream " + group.name + ".",
                        "subscriber " + group.name + "-dash on node local",
                        "stored in stream " + group.name + ", partition 0");
        assertThat(api.get("/explain?topic=" + group.name + "/1").at("/stored/key").asString())
                .isEqualTo(group.name + "/1");
    }

    @Test
    void theChartsKedaTriggerReadsTheNumberOfUsefulWorkers() throws IOException {
        TestGroup group = new TestGroup(api, "durable", "key_shared");
        group.publish(10, 4);
        String template = Files.readString(Path.of("../deploy/helm/templates/workers.yaml"));
        Matcher trigger =
                Pattern.compile("url: .*/api/v1(.*)\\s+valueLocation: (.*)").matcher(template);
        assertThat(trigger.find()).isTrue();

        api.awaitValue(
                trigger.group(1)
                        .replaceFirst("\\{\\{.*?}}", group.name)
                        .replaceFirst("\\{\\{.*?}}", group.name + "/%23"),
                "/" + trigger.group(2).replace('.', '/'),
                4);
    }
}
