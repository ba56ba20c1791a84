package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What the commands of groups and streams say is what the broker holds, and will do. */
class TruthfulAnswersIT {
    private static final String LETTERS = "--key topic --on-reject dead_letter --keep 1h";

    @TempDir private static Path data;
    @AutoClose private static ApiBroker api;

    @BeforeAll
    static void start() {
        api = TestGroup.broker(data);
    }

    @Test
    void aReplayRunsEachRedrivenJobOnceAlsoAcrossARestart(@TempDir Path own) {
        TestGroup group;
        try (ApiBroker first = TestGroup.broker(own)) {
            group = TestGroup.pool(first, LETTERS);
            RawClient worker = giveUp(first, group, "1", "2", "3");
            group.output("groups dead-letters NAME --redrive all");
            worker.receive(3);
            group.await("/waiting/messages", 0);
            group.output("groups pause NAME");

            group.output("groups replay NAME --since earliest");
        }
        try (ApiBroker second = TestGroup.broker(own)) {
            second.client("device").publish(group.name + "/a", "next", 1);
            Cli.output("groups", "resume", group.name, "--admin", second.url());

            assertThat(second.worker("w", group.subscription).receive(4))
                    .extracting(each -> each.text())
                    .containsExactly("1", "2", "3", "next");
        }
    }

    @Test
    void aRedriveAfterAReplayRuns() {
        TestGroup group = TestGroup.pool(api, LETTERS);
        RawClient worker = giveUp(api, group, "1");
        group.output("groups replay NAME --since earliest");
        worker.receive();

        group.output("groups dead-letters NAME --redrive all");

        assertThat(worker.receive().text()).isEqualTo("1");
    }

    @Test
    void creatingAGroupWithTheFilterThatItIsLeavingNamesTheNewOne() {
        TestGroup group = TestGroup.pool(api, "--key topic");
        group.publish(1, 1);
        group.output("groups set NAME --filter NAME-v2/#");

        Cli again = group.cli("groups create NAME NAME/# --key topic");

        assertThat(again.status()).isNotZero();
        assertThat(again.err()).contains("has the new filter " + group.name + "-v2/#");
    }

    @Test
    void aKeptJobShowsItsPayloadAfterItsLetterIsDiscarded() {
        TestGroup group = TestGroup.pool(api, LETTERS);
        giveUp(api, group, "still here");
        String id = letter(group, "").path("job-id").asString();

        group.output("groups dead-letters NAME --discard all --yes");

        assertThat(group.output("groups job NAME " + id))
                .contains("it was discarded", "still here");
    }

    @Test
    void aListOfDeadLettersCutsPayloadsUnlessAskedForThem() {
        TestGroup group = TestGroup.pool(api, LETTERS);
        String large = "x" + "é".repeat(100_000);
        giveUp(api, group, large);

        JsonNode cut = letter(group, "");

        assertThat(cut.path("payload").asString()).isEqualTo(large.substring(0, 512));
        assertThat(cut.path("cut-from-bytes").asInt()).isEqualTo(200_001);
        assertThat(letter(group, " --whole-payloads").path("payload").asString()).isEqualTo(large);
        assertThat(
                        group.output(
                                "groups dead-letters NAME --json --show "
                                        + cut.path("id").asString()))
                .contains(large);
    }

    @Test
    void findTakesATimeOfTodayAndCountsLeaveOutPurgedMessages() {
        TestGroup group = TestGroup.pool(api, "--key topic-level:2");
        Stream.of("a", "b", "a")
                .forEach(key -> api.client("device").publish(group.name + "/" + key, key, 1));

        group.output("streams purge NAME --key a --yes");

        JsonNode stream = api.get("/streams/" + group.name);
        assertThat(stream.path("messages").asInt()).isOne();
        assertThat(stream.at("/offsets/0/messages").asInt()).isOne();
        // The start of today is an hour or more away in one of these zones.
        assertThat(
                        Stream.of("00:00", "00:00+12:00")
                                .map(from -> group.cli("streams find NAME --from " + from)))
                .allMatch(found -> found.status() == 0)
                .anyMatch(found -> found.err().contains("Found 1 in"));
    }

    @Test
    void aMaximumAgeSaysThatItWillRemoveUnfinishedJobs() {
        TestGroup group = TestGroup.pool(api, "--key topic");
        group.publish(3, 1);

        assertThat(group.cli("streams update NAME --max-age 1h").err())
                .contains("1 hour old, also unfinished ones, of which there are 3 now", "--keep");
        assertThat(group.cli("streams update NAME --max-age 2h").err()).contains("2 hours old");
        assertThat(group.cli("streams update NAME --max-age 0").err()).isEmpty();
    }

    @Test
    void showNamesAWorkerThatIsAwayWithTheRestOfItsLease() {
        TestGroup group = TestGroup.pool(api, "--key topic --lease 50s");
        try (RawClient worker =
                api.client(ConnectPacket.v5("gpu-3").user("rotamq-lease", "0123456789abcdef"))) {
            worker.subscribe(group.subscription, 1);
            worker.send(PublishPacket.of("$SYS/settle/heartbeat", "heartbeat 1"));
            group.publish(1, 1);
            group.await("/in-flight", 1);
            assertThat(group.output("groups show NAME")).doesNotContain("AWAY");
        }

        group.await("/away/0/jobs", 1);

        assertThat(group.output("groups show NAME"))
                .containsPattern("AWAY WORKER +JOBS +LEASE LEFT\\Rgpu-3 +1 +[0-9.]+s");
    }

    private static JsonNode letter(TestGroup group, String flags) {
        return ApiBroker.json(group.output("groups dead-letters NAME --json" + flags))
                .at("/items/0");
    }

    /** Publishes jobs of one key, and returns the worker that has rejected them. */
    private static RawClient giveUp(ApiBroker broker, TestGroup group, String... payloads) {
        RawClient worker = group.worker("w");
        for (String payload : payloads) {
            broker.client("device").publish(group.name + "/a", payload, 1);
            worker.send(AckPacket.puback(worker.delivery().packetId()).code(0x80));
        }
        group.await("/dead-letters/waiting", payloads.length);
        return worker;
    }
}
