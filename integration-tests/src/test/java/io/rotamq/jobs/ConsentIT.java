package io.rotamq.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.TestGroup;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Whoever destroys something is told first how much, and no more than that is destroyed. */
class ConsentIT {
    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = TestGroup.broker(data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    /** A group that keeps three finished jobs, and has no worker. */
    private static TestGroup withHistory() {
        TestGroup group = TestGroup.pool(api, "--key topic-level:2 --keep 7d");
        RawClient worker = group.worker("a");
        group.publish(3, 1);
        for (int i = 0; i < 3; i++) {
            worker.acknowledge(worker.delivery());
        }
        group.await("/waiting/messages", 0);
        worker.leave();
        return group;
    }

    /** Each job has its own key, so that all are failing at once. */
    private static void fail(TestGroup group, RawClient worker, int first, int end) {
        try (RawClient publisher = api.client(group.name + "-publisher")) {
            for (int i = first; i < end; i++) {
                publisher.publish(group.name + "/" + i, "job " + i, 1);
                worker.send(AckPacket.puback(worker.delivery().packetId()).code(0x80));
            }
        }
    }

    private static String refusal(TestGroup group, String line) {
        Cli refused = group.cli(line);
        assertThat(refused.status()).as(refused.out()).isNotZero();
        return refused.err();
    }

    private static long stored(TestGroup group) {
        return api.get("/streams/" + group.name).path("messages").asLong();
    }

    /** Counts, checks the question, and returns the path that confirms it. */
    private static String confirmed(String method, String path, String body, String question) {
        HttpResponse<String> answer =
                api.send(method, "/api/v1" + path + "&discard=count", body.replace('\'', '"'));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(202);
        JsonNode forecast = ApiBroker.json(answer.body());
        assertThat(forecast.path("question").asString()).startsWith(question);
        return path + "&discard=" + forecast.path("confirm").asString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"groups set NAME --keep 14", "streams update NAME --max-age 14"})
    void aTimeWithoutAUnitIsRefused(String command) {
        TestGroup group = withHistory();

        assertThat(refusal(group, command)).contains("has no unit", "14d");
        assertThat(group.view().at("/settings/keep").asString()).isEqualTo("7d");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "groups set NAME --keep 1ms",
                "groups set NAME --keep 0",
                "groups set --share NAME --keep 0",
                "streams update NAME --max-age 1ms",
                "groups delete NAME",
                "streams delete NAME"
            })
    void keptJobsGoOnlyWithConsent(String command) {
        TestGroup group = withHistory();

        assertThat(refusal(group, command)).contains("3 finished jobs", "--discard");
        assertThat(stored(group)).isEqualTo(3);
        assertThat(group.view().at("/settings/keep").asString()).isEqualTo("7d");

        group.output(command + " --discard");
        if (command.contains("delete")) {
            assertThat(api.status("GET", "/streams/" + group.name)).isEqualTo(404);
        } else {
            api.awaitValue("/streams/" + group.name, "/messages", 0);
        }
    }

    @Test
    void aShorterTimeThatRemovesNothingNeedsNoConsent() {
        TestGroup group = withHistory();

        group.output("groups set NAME --keep 1d");

        assertThat(stored(group)).isEqualTo(3);
    }

    @Test
    void aLowerLimitCountsFinishedAndUnfinishedJobs() {
        TestGroup group = withHistory();
        group.publish(4, 1);

        assertThat(refusal(group, "streams update NAME --max-messages 3"))
                .contains("1 unfinished job of group", "3 finished jobs");
        group.output("streams update NAME --max-messages 3 --discard");

        api.awaitValue("/streams/" + group.name, "/messages", 3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "groups set NAME --overflow drop_oldest --max-messages 10",
                "groups set --share NAME* --overflow drop_oldest --max-messages 10",
                "groups make-durable NAME --max-bytes 1KiB"
            })
    void limitsThatAPlainBacklogExceedsNeedConsent(String command) {
        TestGroup group = new TestGroup(api, "plain", "shared");
        group.offlineWorker();
        group.output("groups pause NAME");
        group.publish(100, 1);
        group.await("/waiting/messages", 100);

        assertThat(refusal(group, command)).contains("unfinished jobs", "--discard");

        assertThat(group.view().at("/waiting/messages").asLong()).isEqualTo(100);
        group.output(command + " --discard");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "groups purge NAME",
                "groups seek NAME latest",
                "streams purge NAME --key NAME/0",
                "streams unsubscribe NAME NAME"
            })
    void aScriptDropsNoJobUnlessItSaysSo(String command) {
        TestGroup group = TestGroup.pool(api, "--key topic");
        group.publish(3, 1);
        group.await("/waiting/messages", 3);

        assertThat(refusal(group, command)).contains("3 unfinished jobs", "--discard");

        assertThat(group.view().at("/waiting/messages").asLong()).isEqualTo(3);
        assertThat(group.output(command + " --discard")).contains("3");
    }

    @Test
    void aResetThatUncoversAStricterRuleNeedsConsent() {
        TestGroup group = new TestGroup(api, "plain", "shared");
        group.offlineWorker();
        group.output("groups set --share NAME* --overflow drop_oldest --max-messages 10");
        group.output("groups set NAME --max-messages 1000");
        group.publish(100, 1);
        group.await("/waiting/messages", 100);

        assertThat(refusal(group, "groups reset NAME")).contains("90 unfinished jobs");

        assertThat(group.view().at("/waiting/messages").asLong()).isEqualTo(100);
        group.output("groups reset NAME --discard");
    }

    @Test
    void aNewKeySaysFirstThatKeptJobsCannotBeReplayed() {
        TestGroup group = withHistory();

        assertThat(refusal(group, "groups set NAME --key topic"))
                .contains("the replay of 3 finished jobs");
        assertThat(group.view().at("/settings/key").asString()).isEqualTo("topic-level:2");

        group.output("groups set NAME --key topic --discard --wait");
        assertThat(group.view().at("/settings/key").asString()).isEqualTo("topic");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "durable"})
    void aPurgeSparesTheJobsThatCameAfterItsCount(String kind) {
        TestGroup group = new TestGroup(api, kind, "shared");
        group.offlineWorker();
        group.output("groups pause NAME");
        group.publish(7, 1);
        group.await("/waiting/messages", 7);
        String purge =
                confirmed(
                        "DELETE",
                        "/group/backlog?share=" + group.name,
                        "",
                        "This gives up 7 unfinished jobs");
        group.publish(5, 1);

        assertThat(api.call("DELETE", purge, "").path("purged").asLong()).isEqualTo(7);

        group.await("/waiting/messages", 5);
    }

    @Test
    void aPurgeBringsNoFinishedJobBack() {
        TestGroup group = TestGroup.pool(api, "--key topic --retry-delay 1h --max-retry-delay 1h");
        RawClient worker = group.worker("a");
        fail(group, worker, 1, 2);
        String purge =
                confirmed(
                        "DELETE",
                        "/group/backlog?share=" + group.name,
                        "",
                        "This gives up 1 unfinished job");
        group.publish(1, 1);
        worker.acknowledge(worker.delivery());
        group.await("/waiting/messages", 1);

        HttpResponse<String> answer = api.send("DELETE", "/api/v1" + purge, "");

        assertThat(answer.statusCode()).isEqualTo(409);
        assertThat(ApiBroker.json(answer.body()).path("confirm").asString()).isEqualTo("true");
        group.await("/waiting/messages", 1);
    }

    @Test
    void skippingAllSparesTheJobsThatFailedAfterItsCount() {
        TestGroup group = TestGroup.pool(api, "--key topic --retry-delay 1h --max-retry-delay 1h");
        RawClient worker = group.worker("a");
        String jobs = "/group/jobs?share=" + group.name;
        fail(group, worker, 0, 1);
        api.awaitValue(jobs, "/counts/failing", 1);
        String skip =
                confirmed(
                        "POST",
                        "/group/jobs/skip?share=" + group.name,
                        "{'all':true}",
                        "This gives up 1 failing job");
        fail(group, worker, 1, 5);
        api.awaitValue(jobs, "/counts/failing", 5);

        assertThat(api.call("POST", skip, "{'all':true}").path("skipped").asLong()).isEqualTo(1);

        api.awaitValue(jobs, "/counts/failing", 4);
    }

    @Test
    void purgingAKeySparesTheMessagesThatCameAfterItsCount() {
        TestGroup group = withHistory();
        String path = "/streams/" + group.name + "/purge";
        JsonNode counted = api.call("POST", path, "{'key':'0','dry-run':true}");
        group.publish(2, 1);

        JsonNode purged =
                api.call(
                        "POST",
                        path + "?discard=" + counted.path("confirm").asString(),
                        "{'key':'0'}");

        assertThat(counted.path("messages").asLong()).isEqualTo(3);
        assertThat(purged.path("messages").asLong()).isEqualTo(3);
        assertThat(group.worker("b").delivery().text()).isEqualTo("job 0");
        group.await("/waiting/messages", 2);
    }

    @Test
    void aDeletionAsksAgainIfThereIsMoreThanWasConfirmed() {
        TestGroup group = TestGroup.pool(api, "--key topic");
        group.publish(2, 1);
        String delete =
                confirmed(
                        "DELETE",
                        "/group?share=" + group.name,
                        "",
                        "This gives up 2 unfinished jobs");
        group.publish(1, 1);

        HttpResponse<String> answer = api.send("DELETE", "/api/v1" + delete, "");

        assertThat(answer.statusCode()).isEqualTo(409);
        assertThat(ApiBroker.json(answer.body()).path("question").asString())
                .contains("3 unfinished jobs");
        assertThat(refusal(group, "streams delete NAME"))
                .contains("3 unfinished jobs", "--discard");
        group.await("/waiting/messages", 3);
    }

    @Test
    void deadLettersAreCountedAndOutliveTheirGroupWhichIsShownAsDeleted() {
        TestGroup group = TestGroup.pool(api, "--key topic --max-attempts 1");
        RawClient worker = group.worker("a");
        String letters = "/group/dead-letters?share=" + group.name;
        fail(group, worker, 0, 2);
        api.awaitValue(letters, "/total", 2);
        String discard =
                confirmed(
                        "POST",
                        "/group/dead-letters/discard?share=" + group.name,
                        "{'all':true}",
                        "This gives up 2 dead letters");
        fail(group, worker, 2, 5);
        api.awaitValue(letters, "/total", 5);
        assertThat(api.call("POST", discard, "{'all':true}").path("remaining").asLong())
                .isEqualTo(3);
        group.await("/waiting/messages", 0);
        group.output("clients delete --yes NAME-a");

        group.output("groups delete NAME");

        group.await("/deleted", true);
        assertThat(group.output("groups show NAME")).contains("deleted").doesNotContain("plain");
        assertThat(refusal(group, "streams delete rotamq-dead-letters"))
                .contains("3 dead letters of " + group.subscription, "--discard");
        api.awaitValue(letters, "/total", 3);
    }

    @Test
    void aSessionAndDelayedMessagesAreCountedFirst() {
        TestGroup group = TestGroup.pool(api, "--key topic");
        try (RawClient publisher = api.client(group.name)) {
            publisher.publish("$delayed/3600/" + group.name + "/a", "later", 1);
            publisher.publish("$delayed/3600/other", "later", 1);
            publisher.subscribe("notes/" + group.name, 1);
            api.call(
                    "POST",
                    "/publish",
                    "{'topic':'notes/%s','payload':'x','qos':1}".formatted(group.name));
            publisher.delivery();

            confirmed(
                    "DELETE",
                    "/client?id=" + group.name,
                    "",
                    "This gives up 1 undelivered message.");
        }
        String cancel =
                confirmed(
                        "DELETE",
                        "/delayed?filter=" + group.name + "/a",
                        "",
                        "This gives up 1 delayed message.");
        assertThat(api.call("DELETE", cancel, "").path("cancelled").asLong()).isEqualTo(1);
    }

    @Test
    void anUnknownConsentIsRefused() {
        TestGroup group = TestGroup.pool(api, "--key topic");
        group.publish(1, 1);

        assertThat(api.status("DELETE", "/group/backlog?share=" + group.name + "&discard=7"))
                .isEqualTo(400);
        group.await("/waiting/messages", 1);
    }
}
