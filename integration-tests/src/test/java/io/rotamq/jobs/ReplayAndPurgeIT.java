package io.rotamq.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.TestGroup;
import io.rotamq.manual.Sandbox;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.cli.Main;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The commands that bring jobs back or give them up, and what they say. */
class ReplayAndPurgeIT {
    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = TestGroup.broker(data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static void finish(TestGroup group, RawClient worker, int jobs) {
        for (int i = 0; i < jobs; i++) {
            worker.acknowledge(worker.delivery());
        }
        group.await("/waiting/messages", 0);
    }

    private static long purged() {
        return api.get("/overview").at("/dropped/purged").asLong(0);
    }

    private static String firstJob(TestGroup group) {
        return api.get("/group/jobs?share=" + group.name).at("/items/0/id").asString();
    }

    @Test
    void replaysTheKeptJobsAndSaysHowMany() {
        TestGroup group = TestGroup.pool(api, "--key topic --keep 7d");
        RawClient worker = group.worker("a");
        group.publish(3, 1);
        finish(group, worker, 3);

        assertThat(group.output("groups replay NAME --since 2h --dry-run"))
                .startsWith("Would replay 3 finished jobs since ");
        Cli replay = group.cli("groups replay NAME --since 2h");

        assertThat(replay.out()).startsWith("Replaying 3 finished jobs since ");
        assertThat(replay.err()).contains("only to its creation").doesNotContain("--keep");
        assertThat(worker.delivery().text()).isEqualTo("job 0");
        assertThat(
                        api.call(
                                        "POST",
                                        "/group/replay?share=" + group.name,
                                        "{'since':'earliest','dry-run':true}")
                                .at("/moved/replayed")
                                .asInt())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"groups seek NAME 1d", "groups replay NAME --since 1d"})
    void saysThatNothingIsKeptAndNamesTheOption(String command) {
        TestGroup group = TestGroup.pool(api, "--key topic");

        assertThat(group.cli(command).err()).contains("keeps no finished jobs", "--keep 7d");
    }

    @Test
    void saysThatTheStreamDoesNotReachBackSoFar() {
        TestGroup group = TestGroup.pool(api, "--keep 1ms");
        RawClient worker = group.worker("a");
        group.publish(1, 1);
        finish(group, worker, 1);
        api.awaitValue("/streams/" + group.name, "/messages", 0);

        assertThat(group.cli("groups replay NAME --since 1h").err())
                .contains("does not reach back", "a longer --keep");
    }

    @Test
    void aSeekReportsTheJobsThatItPassesAndNoneIsCalledDone() {
        TestGroup group = TestGroup.pool(api, "--key topic");
        group.publish(50, 5);
        String job = firstJob(group);
        long before = purged();

        assertThat(group.output("groups replay NAME --since 0s"))
                .contains("0 finished jobs", "backlog 50");
        assertThat(group.output("groups seek --yes NAME 0s"))
                .contains("Dropped 50 unfinished jobs.");

        assertThat(purged() - before).isEqualTo(50);
        assertThat(group.output("groups show NAME"))
                .containsPattern("dropped .*purged.*50|dropped .*50.*purged");
        assertThat(group.output("groups job NAME " + job))
                .contains("dropped")
                .doesNotContain("done");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "groups seek NAME 0s",
                "groups purge NAME",
                "streams purge NAME --key NAME/0"
            })
    void onATerminalItAsksFirstAndNoChangesNothing(String command, @TempDir Path directory)
            throws IOException {
        TestGroup group = TestGroup.pool(api, "--key topic");
        String line = command.replace("NAME", group.name) + " --admin " + api.url();
        group.publish(3, 1);
        String seek =
                Sandbox.quote(
                        BrokerLauncher.forTests(Main.class).command(List.of(line.split(" ", -1))));

        try (Workspace workspace = new Workspace(directory)) {
            for (String answer : List.of("n", "y")) {
                // The program script gives its command a terminal.
                Child terminal =
                        workspace.spawn(
                                answer,
                                List.of(
                                        "sh",
                                        "-c",
                                        "echo " + answer + " | script -qec \"$0\" /dev/null",
                                        seek));
                terminal.awaitOutput(" 3 unfinished jobs of ");
                assertThat(terminal.awaitStatus(Wait.LIMIT)).isEqualTo(answer.equals("y") ? 0 : 1);
                group.await("/waiting/messages", answer.equals("y") ? 0 : 3);
            }
        }
    }

    @Test
    void aBackupHasTheKeptJobsAndShowsNoPurgedOne(@TempDir Path directory) {
        TestGroup group = TestGroup.pool(api, "--key topic-level:2 --keep 7d");
        RawClient first = group.worker("a");
        group.publish(4, 2);
        finish(group, first, 4);
        group.output("streams purge --yes NAME --key 0");
        Path backup = directory.resolve("backup");
        Path data = directory.resolve("restored");
        group.output("backup " + backup);
        Cli.output("restore", backup.toString(), "--data", data.toString());

        try (ApiBroker restored = TestGroup.broker(data)) {
            restored.call("POST", "/group/replay?share=" + group.name, "{'since':'earliest'}");
            RawClient worker = restored.worker("b", group.subscription);
            for (String job : List.of("job 1", "job 3")) {
                Received delivery = worker.delivery();
                assertThat(delivery.text()).isEqualTo(job);
                worker.acknowledge(delivery);
            }
            restored.awaitValue("/group?share=" + group.name, "/waiting/messages", 0);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "groups purge --yes NAME",
                "groups delete NAME --discard",
                "streams delete NAME --discard",
                "groups seek --yes NAME latest"
            })
    void everyCommandThatGivesJobsUpSaysHowManyAndCountsThem(String command) {
        TestGroup group = TestGroup.pool(api, "--key topic --partitions 2");
        group.publish(7, 3);
        long before = purged();

        assertThat(group.output(command))
                .containsAnyOf("Dropped 7 unfinished jobs.", "Messages purged: 7");

        api.awaitValue("/overview", "/dropped/purged", before + 7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "durable"})
    void aPauseSaysThatJobsAreRunningAndCanWaitForThem(String kind) {
        TestGroup group = new TestGroup(api, kind, "shared");
        RawClient worker = group.worker("a");
        group.publish(1, 1);
        Received job = worker.delivery();
        group.await("/in-flight", 1);

        assertThat(group.output("groups pause NAME")).contains("1 job is still running", "--wait");
        CompletableFuture<String> waiting =
                CompletableFuture.supplyAsync(() -> group.output("groups pause NAME --wait"));
        assertThat(waiting.copy()).failsWithin(Duration.ofSeconds(1));
        worker.acknowledge(job);

        assertThat(waiting.join()).contains("paused").doesNotContain("running");
    }

    @Test
    void purgesAKeyWithItsDeadLetters() {
        TestGroup group =
                TestGroup.pool(
                        api, "--key topic-level:2 --partitions 2 --keep 1h --max-attempts 1");
        giveUp(group, 2, "no total");
        group.publish(4, 2);

        assertThat(group.output("streams purge --yes NAME --key 1"))
                .contains(
                        "Purged 3 messages of the key 1, with 2 unfinished jobs and 1 dead"
                                + " letter.");

        for (String listing :
                List.of(
                        "streams read NAME",
                        "streams find NAME --newest-first",
                        "groups jobs NAME",
                        "groups dead-letters NAME --json",
                        "streams read rotamq-dead-letters --json")) {
            assertThat(group.output(listing))
                    .as(listing)
                    .contains(group.name + "/0")
                    .doesNotContain(group.name + "/1");
        }
        group.await("/waiting/messages", 2);
        assertThat(
                        api.call("POST", "/streams/" + group.name + "/purge", "{'key':'1'}")
                                .path("messages")
                                .asInt())
                .isZero();
        assertThat(
                        api.send(
                                        "POST",
                                        "/api/v1/streams/" + group.name + "/purge",
                                        "{'key':'1','cursor':'x'}")
                                .body())
                .contains("400", "cursor");
    }

    @ParameterizedTest(name = "{0}, finished {1}: {2}")
    @CsvSource({
        "--partitions 3, false, NAME --key 1",
        "--partitions 3, true, NAME-2 --key 1",
        "--key topic, false, NAME-2 --key NAME/1",
        "--key topic --filter NAME/+, true, NAME --key 1"
    })
    void purgesAKeyFromBeforeAndAfterAChange(String change, boolean finished, String purge) {
        TestGroup group =
                TestGroup.pool(
                        api, "--key topic-level:2 --partitions 2 --keep 1h --max-attempts 1");
        giveUp(group, 2, "no total");
        group.publish(finished ? 0 : 2, 2);
        group.output("groups set NAME --discard " + change + (finished ? " --wait" : ""));
        group.publish(2, 2);
        long before = purged();
        int jobs = finished ? 1 : 2;

        assertThat(group.output("streams purge --yes " + purge))
                .contains(
                        "Purged " + (jobs + 1) + " messages",
                        jobs + " unfinished job",
                        "1 dead letter");

        // The dead letter is counted too, a moment after the jobs.
        api.awaitValue("/overview", "/dropped/purged", before + jobs + 1);
        for (String listing :
                List.of(
                        "streams find NAME",
                        "streams find NAME-2",
                        "groups jobs NAME",
                        "groups dead-letters NAME --json")) {
            assertThat(group.output(listing))
                    .as(listing)
                    .contains(group.name + "/0")
                    .doesNotContain(group.name + "/1");
        }
        RawClient worker =
                api.worker(
                        group.name + "-b",
                        "$share/" + group.name + "/" + group.view().path("filter").asString());
        for (int i = 0; i < jobs; i++) {
            Received job = worker.delivery();
            assertThat(job.text()).isEqualTo("job 0");
            worker.acknowledge(job);
        }
        group.await("/waiting/messages", 0);
        Cli replay = group.cli("groups replay NAME --since earliest");
        assertThat(replay.out()).startsWith("Replaying 1 finished job");
        assertThat(replay.err())
                .contains("before the group's change", "streams find " + group.name);
        assertThat(worker.delivery().text()).isEqualTo("job 0");
    }

    @Test
    void aPurgeByTheNameOfADeletedStreamFindsItsGroupAndKeepsItsKey() {
        TestGroup group = TestGroup.pool(api, "--key topic-level:2 --max-attempts 1");
        giveUp(group, 2, "no total");
        group.output("groups set NAME --key topic --wait");
        group.publish(2, 2);
        long before = purged();

        assertThat(group.output("streams purge --yes NAME-2 --key 1"))
                .contains("Purged 0 messages", "0 dead letters");
        Cli purge = group.cli("streams purge --yes NAME --key 1");

        assertThat(purge.out()).contains("Purged 1 message", "1 dead letter");
        assertThat(purge.err()).contains("read as topic-level:2", group.name + "-2");
        api.awaitValue("/overview", "/dropped/purged", before + 2);
    }

    @Test
    void aPurgeNamesAndSparesAFormerStreamThatAnotherGroupReads() {
        TestGroup group = new TestGroup(api, "durable", "key_shared");
        api.call("POST", "/streams/" + group.name + "/subscriptions", "{'share':'audit'}");
        group.output("groups set NAME --partitions 2 --wait");
        group.publish(1, 1);

        Cli purge = group.cli("streams purge --yes NAME-2 --key NAME/0");

        assertThat(purge.out()).contains("Purged 1 message");
        assertThat(purge.err()).contains("streams purge " + group.name + " --key");
        assertThat(group.output("streams find NAME")).contains("job 0");
    }

    @Test
    void aPurgeNamesTheMessagesThatWaitAtTheGate() {
        TestGroup group =
                TestGroup.pool(
                        api,
                        "--key topic-level:2 --sequence json:n --sequence-first 1 --gap-timeout"
                                + " 1h");
        api.call(
                "POST",
                "/publish",
                "{'topic':'%s/m','payload':'{\\'n\\':3}','qos':1}".formatted(group.name));

        assertThat(group.cli("streams purge --yes NAME --key m").err())
                .contains("wait for a missing number (1)");
    }

    @Test
    void aSearchFromTheNewestGoesOnPastManyPurgedMessages() {
        TestGroup group = TestGroup.pool(api, "--key topic-level:2");
        api.call(
                "POST",
                "/publish",
                "{'topic':'%s/old','payload':'first','qos':1}".formatted(group.name));
        try (RawClient publisher = api.client(group.name)) {
            for (int i = 0; i < 2_100; i++) {
                publisher.publish(group.name + "/new", "later", i == 2_099 ? 1 : 0);
            }
        }
        group.output("streams purge --yes NAME --key new");

        assertThat(group.output("streams find NAME --newest-first").lines())
                .singleElement()
                .asString()
                .endsWith("first");
    }

    @Test
    void theErrorFromTheHelpSelectsLettersAndADiscardedOneCannotBeRead() {
        TestGroup group = TestGroup.pool(api, "--max-attempts 1");
        giveUp(group, 1, "exit status 2: psql: connection refused");
        JsonNode letter = api.get("/group/dead-letters?share=" + group.name).at("/items/0");
        api.awaitValue("/streams/" + group.name, "/messages", 0);

        Cli other =
                Cli.run(
                        Map.of(),
                        "groups",
                        "dead-letters",
                        group.name,
                        "--admin",
                        api.url(),
                        "--discard",
                        "all",
                        "--yes",
                        "--error",
                        "exit status 22");
        Cli example =
                Cli.run(
                        Map.of(),
                        "groups",
                        "dead-letters",
                        group.name,
                        "--admin",
                        api.url(),
                        "--discard",
                        "all",
                        "--yes",
                        "--error",
                        "exit status 2");

        assertThat(other.out()).contains("discarded: 0");
        assertThat(example.out()).contains("discarded: 1");
        assertThat(group.output("streams read rotamq-dead-letters --json"))
                .doesNotContain(group.name);
        assertThat(group.output("groups job NAME " + letter.path("job-id").asString()))
                .contains("dead")
                .doesNotContain("job 0");
    }

    /** One job of each of so many keys becomes a dead letter. */
    private static void giveUp(TestGroup group, int keys, String error) {
        RawClient worker = group.worker("a");
        group.publish(keys, keys);
        for (int i = 0; i < keys; i++) {
            worker.send(
                    AckPacket.puback(worker.delivery().packetId())
                            .code(0x80)
                            .user("rotamq-error", error));
        }
        group.await("/dead-letters/waiting", keys);
        worker.leave();
        group.await("/connected", 0);
    }
}
