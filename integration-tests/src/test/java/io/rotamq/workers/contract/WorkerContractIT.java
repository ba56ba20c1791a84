package io.rotamq.workers.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestCluster;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** What the runner and the packages do alike, at a broker that stays up. */
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(FewAtOnce.class)
class WorkerContractIT {
    private static final String PACKAGES = "io.rotamq.workers.contract.WorkerKind#packages";
    private static final String LANGUAGES = "io.rotamq.workers.contract.WorkerKind#languages";
    private static final String QUICK_RETRY = "--retry-delay=50ms";

    @TempDir private static Path directory;
    @AutoClose private static BrokerProcess broker;

    @AutoClose private ContractGroup group;

    @BeforeAll
    static void start() throws IOException {
        broker =
                BrokerProcess.start(
                        directory.resolve("data"),
                        BrokerProcess.ADMINISTERED,
                        "storage.sync=os",
                        "mqtt.control-characters=refuse");
        Cli.output("acl", "add", "#", "--force", "--admin", broker.admin().url());
    }

    private void create(String... options) {
        group = new ContractGroup(broker.admin(), directory, List.of(broker.port()), options);
    }

    private static RawClient client(String id) {
        RawClient client = RawClient.connect(broker.port());
        client.connect(ConnectPacket.v5(id));
        return client;
    }

    private PublishPacket message(String key, String payload) {
        return PublishPacket.of(group.name + "/" + key, payload).qos(1, 1);
    }

    @ParameterizedTest
    @EnumSource
    void reportsEachResultAndEndsWhenTheGroupIsEmpty(WorkerKind kind) throws IOException {
        create("--max-attempts=2", QUICK_RETRY);
        group.publish("a", "done", "fail", "dead", "broken", "done-last");

        ContractWorker worker = group.start(kind, "until-empty=true");

        worker.assertExits(
                0,
                "working on " + group.filter(),
                "stopped: 3 done, 3 retried, 1 dead, 0 abandoned");
        assertThat(worker.events())
                .containsExactly(
                        "start done 1",
                        "end done",
                        "start fail 1",
                        "start fail 2",
                        "end fail",
                        "start dead 1",
                        "start broken 1",
                        "start broken 2",
                        "start done-last 1",
                        "end done-last");
        assertThat(group.json("groups", "dead-letters", group.name).toString())
                .contains("hopeless")
                .containsPattern("no such +meter");
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void aJobHasTheBrokersFactsWhateverItsPublisherClaims(WorkerKind kind) throws IOException {
        create();
        try (RawClient till = client("till-" + kind)) {
            till.publish(
                    message("k", "describe")
                            .user("job-id", "forged")
                            .user("key", "other")
                            .user("time", "noon"));
        }
        JsonNode job = group.json("groups", "jobs", group.name).requiredAt("/items/0");

        group.start(kind)
                .await(
                        "%s k %s/k till-%s %.4s noon"
                                .formatted(
                                        job.required("id").asString(),
                                        group.name,
                                        kind,
                                        job.required("time").asString()));
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE"})
    void aKeyAndAPublisherMayContainSpaces(WorkerKind kind) throws IOException {
        create();
        try (RawClient till = client("till " + kind)) {
            till.publish(message("k 1", "describe").user("rotamq-job", "a").user("time", "noon"));
        }
        JsonNode job = group.json("groups", "jobs", group.name).requiredAt("/items/0");

        group.start(kind)
                .await(
                        "%s k 1 %s/k 1 till %s %.4s noon"
                                .formatted(
                                        job.required("id").asString(),
                                        group.name,
                                        kind,
                                        job.required("time").asString()));
    }

    @ParameterizedTest
    @EnumSource
    void runsKeysSideBySideAndEachInOrderAndExtendsALongJob(WorkerKind kind) throws IOException {
        create("--affinity=none", "--ack-timeout=10s");
        ContractWorker worker = group.start(kind, "concurrency=3");
        worker.awaitLog("working on");
        group.publish("a", "hold-a", "done-a");
        group.publish("b", "done-b1", "done-b2");
        worker.await("start hold-a 1", "end done-b2");
        Await.elapsed(Duration.ofSeconds(11));

        worker.release("hold-a");

        group.awaitEmpty();
        assertThat(worker.events())
                .filteredOn(each -> each.contains("-a"))
                .containsExactly("start hold-a 1", "end hold-a", "start done-a 1", "end done-a");
        assertThat(worker.events())
                .containsSubsequence("end done-b1", "start done-b2 1", "end hold-a");
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void saysThatTheGroupLeavesSomeOfItsSlotsEmpty(WorkerKind kind) throws IOException {
        create();

        ContractWorker worker = group.start(kind, "concurrency=300", "until-empty=true");

        worker.assertExits(0, "100 jobs at a time, so fewer than 300 run", "--max-inflight 600");
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void noJobOvertakesAFailedOneOfItsPartition(WorkerKind kind) throws IOException {
        create("--type=failover", QUICK_RETRY);
        group.publish("a", "fail-1", "done-2", "fail-3", "done-4", "done-5", "done-6");

        ContractWorker worker = group.start(kind, "concurrency=2", "until-empty=true");

        worker.assertExits(0);
        assertThat(worker.events())
                .filteredOn(each -> each.startsWith("end"))
                .containsExactly(
                        "end fail-1",
                        "end done-2",
                        "end fail-3",
                        "end done-4",
                        "end done-5",
                        "end done-6");
        assertThat(worker.events()).noneMatch(each -> each.matches("start done-. [^1]"));
    }

    @ParameterizedTest
    @EnumSource
    void stopsAJobAtItsTimeLimitAndCountsThatAsAFailure(WorkerKind kind) throws IOException {
        create("--max-attempts=1");
        group.publish("a", "hold");

        group.start(kind, "timeout=4").await("cancelled hold");

        group.awaitDeadLetter("it ran for longer than");
    }

    @ParameterizedTest
    @EnumSource
    void atSigtermItFinishesTheRunningJobAndReturnsTheWaitingOneAtOnce(WorkerKind kind)
            throws IOException {
        create();
        group.publish("a", "hold");
        group.publish("b", "done");
        ContractWorker worker = group.start(kind, "prefetch=1", "drain-timeout=120");
        worker.await("start hold 1");
        TestCluster.eventually()
                .until(() ->
                        group.json("groups", "jobs", group.name, "--state=running")
                                        .required("items")
                                        .size()
                                == 2);

        worker.process.signal("TERM");
        worker.awaitLog("stopping; jobs still running: 1");
        // The waiting job goes to another worker while the long one still runs.
        group.start(kind).await("start done 1", "end done");
        worker.release("hold");

        worker.assertExits(0);
        assertThat(worker.events()).containsExactly("start hold 1", "end hold");
    }

    @ParameterizedTest
    @EnumSource
    void aJobThatOutlastsTheDrainIsStoppedAndLosesNoAttempt(WorkerKind kind) throws IOException {
        create();
        group.publish("a", "hold");
        ContractWorker worker = group.start(kind, "drain-timeout=1");
        worker.await("start hold 1");

        worker.process.signal("TERM");

        worker.assertExits(1, "unfinished jobs", "stopped: 0 done, 0 retried, 0 dead, 1 abandoned");
        assertThat(worker.events()).containsExactly("start hold 1", "cancelled hold");
        assertOneJobWaitsWithoutAFailure("a");
    }

    @ParameterizedTest
    @MethodSource(LANGUAGES)
    void aStopWhileItJoinsCostsNoAttempt(WorkerKind kind) throws IOException {
        create();
        group.publish("a", "done");
        try (LateSubackProxy proxy = new LateSubackProxy(broker.port())) {
            ContractWorker worker = group.start(kind, proxy.option());
            TestCluster.eventually().until(proxy::holdsSuback);

            worker.process.signal("TERM");
            worker.awaitLog("stopping");
            proxy.release();

            worker.assertExits(0);
            assertThat(worker.events()).isEmpty();
        }
        assertOneJobWaitsWithoutAFailure("a");
        group.start(kind).await("start done 1");
    }

    private void assertOneJobWaitsWithoutAFailure(String key) {
        TestCluster.eventually().until(() -> !group.jobs().contains("\"state\":\"running\""));
        assertThat(group.json("groups", "jobs", group.name).required("items"))
                .singleElement()
                .satisfies(job -> {
                    assertThat(job.required("key").asString()).isEqualTo(key);
                    assertThat(job.required("state").asString()).isEqualTo("waiting");
                    assertThat(job.required("failing-since").isNull()).isTrue();
                });
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void followsItsGroupThroughAChange(WorkerKind kind) throws IOException {
        create();
        group.publish("a", "hold");
        ContractWorker worker = group.start(kind);
        worker.await("start hold 1");

        group.run("groups", "set", group.name, "--filter", "new-" + group.name + "/#");
        group.publishTo("new-" + group.name + "/a", "done");
        worker.release("hold");

        worker.await("end done");
        assertThat(worker.events())
                .containsExactly("start hold 1", "end hold", "start done 1", "end done");
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void saysThatItsAccessIsRevokedAndGoesOnWhenItIsBack(WorkerKind kind) throws IOException {
        create();
        ContractWorker worker = group.start(kind);
        worker.awaitLog("working on");

        String rule =
                group.json(
                                "acl",
                                "add",
                                group.filter(),
                                "--deny",
                                "--action=subscribe",
                                "--before=1")
                        .required("id")
                        .asString();
        worker.awaitLog("needs an access rule");
        group.publish("a", "done");
        group.run("acl", "remove", rule);

        worker.await("start done 1", "end done");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "RUNNER")
    void aReturnedErrorOrUnfinishedWorkIsNotDone(WorkerKind kind) throws IOException {
        create("--max-attempts=1");
        group.publish("a", "returned", "lazy", "unawaited");

        group.start(kind, "until-empty=true").assertExits(0, "stopped: 0 done");

        assertThat(group.json("groups", "dead-letters", group.name).toString())
                .contains("returned, not thrown", "returned a generator", "it has run");
    }

    @ParameterizedTest
    @CsvSource({
        "RUNNER, key_shared", "PYTHON, key_shared", "NODE, key_shared",
        "RUNNER, failover", "PYTHON, failover", "NODE, failover"
    })
    void aJobWhoseReplyIsRefusedIsNotDone(WorkerKind kind, String type) throws IOException {
        create("--type=" + type, "--max-attempts=2", QUICK_RETRY);
        String closed = "closed/" + group.name;
        group.run("acl", "add", closed, "--deny", "--action=publish", "--before=1");
        try (RawClient asker = client("")) {
            asker.publish(message("a", "done").with(Property.RESPONSE_TOPIC, closed));
        }

        ContractWorker worker = group.start(kind, "reply=closed/+", "until-empty=true");

        worker.assertExits(0, "cannot reply");
        assertThat(worker.events()).filteredOn("end done"::equals).hasSize(2);
        assertThat(group.json("groups", "dead-letters", group.name).toString())
                .contains("cannot reply");
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNER", "PYTHON", "NODE"})
    void repliesWhereItMayWithTheResultOrTheLastError(WorkerKind kind) throws IOException {
        create("--max-attempts=2", QUICK_RETRY);
        String replies = "replies/" + group.name;
        try (RawClient asker = client("")) {
            asker.subscribe("+/" + group.name, 1);
            asker.publish(
                    message("a", "done-1").with(Property.RESPONSE_TOPIC, "other/" + group.name));
            for (String request : List.of("fail", "dead", "broken")) {
                asker.publish(
                        message("a", request)
                                .with(Property.RESPONSE_TOPIC, replies)
                                .with(Property.CORRELATION_DATA, request.getBytes(UTF_8)));
            }

            group.start(kind, "reply=replies/+").awaitLog("does not allow other/" + group.name);

            List<Received> answers = asker.receive(3);
            assertThat(answers)
                    .map(each ->
                            new String(each.properties().binary(Property.CORRELATION_DATA), UTF_8))
                    .containsExactly("fail", "dead", "broken");
            assertThat(answers).map(Received::text).containsExactly("answer to fail", "", "");
            assertThat(answers)
                    .map(each -> each.properties().users().stream().map(Props.Pair::name).toList())
                    .satisfiesExactly(
                            names -> assertThat(names).containsExactly("caused-by"),
                            names -> assertThat(names).containsOnly("caused-by", "error"),
                            names -> assertThat(names).containsOnly("caused-by", "error"));
        }
        group.awaitEmpty();
    }

    @ParameterizedTest
    @MethodSource(LANGUAGES)
    void aHandlerChoosesTheDelayOfARetryAndTheApplicationStopsTheWorker(WorkerKind kind)
            throws IOException {
        create("--retry-delay=0");
        group.publish("a", "later");
        group.publish("b", "fail", "stop");

        ContractWorker worker = group.start(kind, "stop=call");

        worker.assertExits(0);
        assertThat(worker.events())
                .contains("start later 1", "end stop")
                .doesNotContain("start later 2");
        assertThat(group.jobs()).contains("busy").doesNotContain("/b");
    }

    @ParameterizedTest
    @MethodSource(PACKAGES)
    void aJobThatDoesNotStopKeepsItsSlotAndItsKey(WorkerKind kind) throws IOException {
        create("--lease=0");
        group.publish("a", "deaf");
        ContractWorker worker = group.start(kind, "concurrency=2", "client-id=" + group.name);
        worker.await("start deaf 1");

        group.run("clients", "disconnect", group.name);
        group.publish("b", "hold");
        worker.await("start hold 1");
        group.publish("c", "done");
        worker.awaitLog("runs on and keeps its slot");

        assertThat(worker.events()).containsExactly("start deaf 1", "start hold 1");
        worker.release("deaf");
        worker.await("end done");
    }

    @ParameterizedTest
    @EnumSource
    void anUnusualJobRunsLikeAnyOtherAndHoldsUpNoOtherKey(WorkerKind kind) throws IOException {
        // A worker that stalled over one job would miss the deadline of the one that it runs.
        create("--max-attempts=1", "--affinity=none", "--ack-timeout=10s", "--lease=2m");
        group.publish("a", "hold");
        ContractWorker worker = group.start(kind, "concurrency=3");
        worker.await("start hold 1");
        PublishPacket crowded = message("b", "done-crowded");
        for (int i = 0; i < 1_000; i++) {
            crowded.user("n" + i, "");
        }
        try (RawClient device = client("")) {
            device.publish(crowded);
            device.publish(message("\ufeff", "done-mark").user("\ufeff", "\ufeff"));
            device.publish(message("c", "done"));
        }

        worker.await("end done-crowded", "end done-mark", "end done");
        worker.release("hold");

        group.awaitEmpty();
        assertThat(worker.events()).as(worker.process.output()).hasSize(8).contains("end hold");
        assertThat(worker.process.output()).doesNotContain("trying again");
    }

    @ParameterizedTest
    @MethodSource(LANGUAGES)
    void jsonIsUtf8AndMayBeginWithAByteOrderMark(WorkerKind kind) throws IOException {
        create("--max-attempts=1");
        try (RawClient device = client("")) {
            for (Charset charset : List.of(ISO_8859_1, UTF_16, UTF_8)) {
                String json = (charset.equals(UTF_8) ? "\ufeff" : "") + "{\"n\": 7, \"\u00e9\": 0}";
                device.publish(message("a", "").payload(json.getBytes(charset)));
            }
        }

        ContractWorker worker = group.start(kind, "until-empty=true");

        worker.assertExits(0, "stopped: 1 done, 2 retried");
        assertThat(worker.events()).containsOnlyOnce("json 7");
    }

    @ParameterizedTest
    @EnumSource
    void theInnermostCauseOfALongErrorReachesTheBroker(WorkerKind kind) throws IOException {
        create("--max-attempts=1");
        group.publish("a", "chained");

        group.start(kind);

        group.awaitDeadLetter("connection refused");
    }
}
