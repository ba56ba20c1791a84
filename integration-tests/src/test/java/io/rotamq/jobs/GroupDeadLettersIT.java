package io.rotamq.jobs;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.TestGroup;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dead letters of either kind of group, through the command line. */
class GroupDeadLettersIT {
    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = TestGroup.broker(data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static void reject(RawClient worker) {
        worker.send(AckPacket.puback(worker.delivery().packetId()).code(0x80));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "durable"})
    void listsRedrivesAndDiscards(String kind) {
        TestGroup group = new TestGroup(api, kind, "shared");
        RawClient worker = group.worker("a");
        assertThat(group.output("groups dead-letters NAME --store")).contains("are kept in stream");
        group.output("groups set NAME --on-reject dead_letter");
        group.publish(4, 4);
        IntStream.range(0, 4).forEach(_ -> reject(worker));

        group.await("/dead-letters/waiting", 4);
        assertThat(group.problems()).containsExactly("dead_letters");
        assertThat(group.metric("dead_letters")).isEqualTo("4.0");
        assertThat(group.output("groups dead-letters NAME --wide"))
                .containsPattern(
                        "rejected +1 +%s-a +%<s/2 +%<s-publisher .*job 2".formatted(group.name))
                .contains("4 of 4");
        String path = "/group/dead-letters?limit=3&share=" + group.name;
        List<String> ids = api.all(path, "id");
        List<String> payloads = api.all(path, "payload");

        assertThat(group.output("groups dead-letters NAME --redrive " + ids.get(1)))
                .contains("redriven: 1; 3 left");
        Received again = worker.delivery();
        assertThat(again.text()).isEqualTo(payloads.get(1));
        worker.acknowledge(again);
        assertThat(
                        group.output(
                                "groups dead-letters NAME --discard %s,%s"
                                        .formatted(ids.get(0), ids.get(3))))
                .contains("discarded: 2; 1 left");
        assertThat(group.cli("groups dead-letters NAME --redrive " + ids.get(0)).status()).isOne();
        assertThat(group.output("groups dead-letters NAME --redrive all"))
                .contains("redriven: 1; 0 left");
        assertThat(worker.delivery().text()).isEqualTo(payloads.get(2));
        group.await("/dead-letters/waiting", 0);
    }

    @Test
    void aPlainGroupStoresItsRejectedJobsAndStaysListedWhileTheyWait() {
        TestGroup group = new TestGroup(api, "plain", "random");
        RawClient worker = api.client(group.name);
        worker.subscribe(group.subscription, 1);
        assertThat(group.output("groups dead-letters NAME --store"))
                .contains("on-reject is dead_letter");
        group.publish(1, 1);
        reject(worker);
        group.await("/dead-letters/waiting", 1);

        worker.leave();

        group.await("/connected", 0);
        assertThat(group.output("groups list --problems"))
                .contains(group.subscription + ": 1 dead letter awaits");
        assertThat(group.output("groups dead-letters NAME --discard all --yes"))
                .contains("discarded: 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "durable"})
    void warnsOfADeadLetterTopicThatMissesMessages(String kind) {
        TestGroup group = new TestGroup(api, kind, "shared");
        RawClient worker = group.worker("a");

        String unlimited = kind.equals("durable") ? " --max-attempts 0 --on-reject discard" : "";
        assertThat(group.cli("groups set NAME --dead-letter-topic dead/NAME" + unlimited).err())
                .contains(
                        "No failed job reaches",
                        "Set max-attempts",
                        "and on-reject to dead_letter");
        assertThat(group.problems()).contains("dead_letters_unreachable");
        assertThat(group.cli("groups set NAME --max-attempts 3 --on-reject discard").err())
                .contains("negative PUBACK are discarded", "Set on-reject")
                .doesNotContain("No failed job");
        assertThat(group.view().at("/dead-letters/kept").asBoolean()).isTrue();
        assertThat(group.output("groups show NAME"))
                .doesNotContain("nothing stores or subscribes", "not stored");
        assertThat(group.output("groups dead-letters NAME --store"))
                .contains("on-reject is discard", "is not kept");
        assertThat(group.problems()).isEmpty();

        group.publish(1, 1);
        reject(worker);
        eventually(() -> assertThat(group.problems()).containsExactly("rejections_discarded"));
        assertThat(group.cli("groups set NAME --on-reject redeliver").err()).isEmpty();
        assertThat(group.problems()).isEmpty();
    }

    @Test
    void theFileWarnsOfADeadLetterTopicThatNoFailureReaches(@TempDir Path directory)
            throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        """
                        sharing:
                          rules:
                            - {share: a, dead-letter-topic: dead/a}
                            - {share: b, dead-letter-topic: dead/b, max-attempts: 3}
                        streams:
                          - name: s
                            topics: [s/#]
                            subscriptions: [{share: c, filter: s/#, dead-letter-topic: dead/c, max-attempts: 0}]
                        """);

        assertThat(Cli.run("config", "check", "--config", file.toString()).err())
                .contains("dead/a, because", "dead/c, because")
                .doesNotContain("dead/b");
    }
}
