package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What {@code rotamq groups create} chooses and refuses, and what {@code delete} removes. */
class CreateGroupIT {
    private static ApiBroker api;
    private static int groups;

    /** Stands for {@code @} in commands and expected texts. */
    private final String name = "g" + groups++;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = new ApiBroker("storage.enabled=true", "node.data=" + data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @Test
    void printsWhatItChoseAndTheCommandOfAWorker() {
        Cli result = succeed("create @ @/# --key topic-level:2");

        assertThat(result.out())
                .contains(
                        named("Created the durable group $share/@/@/# in the new stream @."),
                        "Jobs with the same key, topic-level:2, run one at a time and in order.",
                        "A failing job is retried for 24 hours, and then becomes a dead letter.",
                        "The stream has 1 partition, and keeps a job until every group has finished"
                                + " it.",
                        named("rotamq work --group @ -- COMMAND"));
        assertThat(result.err()).isEmpty();
        assertThat(group().path("problems")).isEmpty();
        assertThat(settings("strategy", "retry-for", "max-attempts", "on-reject"))
                .containsExactly("key_shared", "1d", "10", "redeliver");
    }

    @Test
    void namesTheFilterInTheCommandIfAnotherDurableGroupHasTheName() {
        succeed("create @ @/a");

        assertThat(succeed("create @ @/b --stream @-b").out())
                .contains(named("rotamq work '$share/@/@/b' -- COMMAND"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --max-attempts 10                | 0s      | gets 10 attempts in about 51 seconds, and then
                    --max-attempts 1                 | 0s      | is not retried, and becomes a dead letter
                    --max-attempts 0                 | 0s      | is retried until it succeeds
                    --retry-for 90m                  | 90m     | is retried for 90 minutes, and then
                    --retry-for 2s                   | 2s      | gets 10 attempts
                    --retry-for 3d --max-attempts 2  | 3d      | is retried for 3 days, and then
                    --retry-for forever              | forever | is retried until it succeeds
                    --on-reject discard              | 1d      | negative PUBACK is discarded
                    --max-rate 100/s --max-running 4 | 1d      | at most 100/s, and runs at most 4 at once
                    """)
    void createAndShowSayInWordsHowLongAJobIsRetried(String flags, String retryFor, String words) {
        assertThat(succeed("create @ @/# " + flags).out()).contains(words);
        assertThat(succeed("show @").out()).contains(words).doesNotContain("=", "lag");
        assertThat(settings("retry-for")).containsExactly(retryFor);
    }

    @Test
    void aProgramGetsTheDefaultsOfTheCommand() {
        api.call("POST", "/groups", named("{'share':'@','filter':'@/#'}"));

        assertThat(succeed("create @ @/#").out())
                .contains("exists already", "retried for 24 hours");
        assertThat(settings("retry-for", "max-attempts")).containsExactly("1d", "10");
    }

    @Test
    void aProgramMayRepeatItsRequestForAGroupThatTheCommandCreated() {
        succeed("create @ @/#");

        api.call("POST", "/groups", named("{'share':'@','filter':'@/#'}"));

        assertThat(settings("retry-for")).containsExactly("1d");
    }

    @Test
    void saysPerWhatItDeduplicatesAndHowToChangeThat() {
        assertThat(succeed("create @ @/a --key client-id --deduplicate json:id").out())
                .contains(
                        "deduplicates per publisher", "json:id, within 10m", "such as --key topic");
        assertThat(succeed("create @-b @/b --deduplicate json:id --key topic").out())
                .contains("deduplicates per key (topic)");
    }

    @Test
    void theHelpOpensWithAnExampleAndPutsRareOptionsLast() {
        assertThat(Cli.output("groups", "create", "--help"))
                .startsWith("Example:\n  rotamq groups create billing")
                .containsSubsequence(
                        "--key=",
                        "--retry-for=",
                        "--max-rate=",
                        "Other options:",
                        "--max-parked=",
                        "Options of plain groups",
                        "--high-water=");
        assertThat(Cli.output("groups", "show", "--help")).startsWith("Example:");
    }

    @Test
    void aShareNameMeansTheDurableGroupBesidePlainOnesOfThatName() {
        succeed("create @ @/#");
        api.worker(name, named("$share/@/mistyped/#")).leave();

        assertThat(succeed("show @").out()).contains(named("$share/@/@/#"), "durable");
    }

    @Test
    void isSharedWithoutAKeyAndTakesTheOptionsOfSet() {
        succeed(
                "create $share/@/@/# --max-attempts 3 --settle explicit --max-members 2 --paused"
                        + " true --partitions 4");

        assertThat(
                        settings(
                                "strategy",
                                "max-attempts",
                                "on-reject",
                                "settle",
                                "max-members",
                                "paused"))
                .containsExactly("shared", "3", "redeliver", "explicit", "2", "true");
        assertThat(api.get("/streams/" + name).path("partitions").asInt()).isEqualTo(4);
    }

    @Test
    void aRepeatChangesNothingAndMustNotContradictTheGroup() {
        succeed("create @ @/# --key topic --ack-timeout 60s");
        succeed("set @ --max-attempts 4");
        publish("job");

        assertThat(succeed("create @ @/# --key topic --ack-timeout 1m").out())
                .contains("exists already");
        assertThat(refusal("create @ @/# --max-attempts 5")).contains("with another max-attempts");
        assertThat(refusal("create @ @/# --key client-id")).contains("with another key");
        assertThat(settings("max-attempts", "key")).containsExactly("4", "topic");
        assertThat(group().at("/waiting/messages").asInt()).isOne();
    }

    @Test
    void ofConcurrentRequestsOneCreatesItAndAllSucceed() {
        String body = named("{'share':'@','filter':'@/#','key':'topic'}");
        api.get("/groups");
        List<CompletableFuture<JsonNode>> answers =
                IntStream.range(0, 8)
                        .mapToObj(_ ->
                                CompletableFuture.supplyAsync(
                                        () -> api.call("POST", "/groups", body),
                                        Thread::startVirtualThread))
                        .toList();

        assertThat(answers)
                .map(answer -> answer.join().path("created").asBoolean())
                .containsOnlyOnce(true);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    @                               | needs a share name and a topic filter
                    a+b @/#                         | share
                    @ @/#/a                         | filter
                    @ $SYS/#                        | reserved
                    @ @/# --key level:2             | is not a routing key
                    @ @/# --max-attempts many       | max-attempts
                    @ @/# --max-members 0           | max-members
                    @ @/# --overflow slow           | a durable group has no backlog limits
                    @ @/# --start soon              | is not a position
                    @ @/# --type shared --strategy shared | another name for type
                    """)
    void aRefusalNamesItsCauseAndCreatesNothing(String arguments, String cause) {
        int before = api.get("/streams").path("total").asInt();

        assertThat(refusal("create " + arguments)).contains(cause);
        assertThat(api.get("/streams").path("total").asInt()).isEqualTo(before);
    }

    @Test
    void aSecondGroupSharesTheStreamWhichKeepsAJobUntilBothHaveFinishedIt() {
        succeed("create @ @/# --key topic");
        publish("before");

        Cli second = succeed("create @-audit @/a");
        publish("after");

        assertThat(second.out()).contains(named("existing stream @."), "begins with the next job");
        assertThat(second.err()).contains("done once by each");
        finish(api.worker(name, named("$share/@/@/#")), "before", "after");
        api.awaitValue("/streams/" + name, "/messages", 1);
        finish(api.worker(name + "-audit", named("$share/@-audit/@/a")), "after");
        api.awaitValue("/streams/" + name, "/messages", 0);
    }

    @Test
    void anotherKeyOrAWiderFilterGetsAStreamOfItsOwnAndEveryPoolGetsTheJob() {
        succeed("create @ @/a/# --key topic");

        Cli otherKey = succeed("create @-other @/a/b --key client-id");
        Cli wider = succeed("create @-wide @/#");
        api.client(name + "-sender").publish(name + "/a/b", "job", 1);

        assertThat(otherKey.out()).contains(named("new stream @-other."));
        assertThat(wider.out()).contains(named("new stream @-wide."));
        assertThat(wider.err()).contains(named("shares topics with @, @-other"));
        finish(api.worker(name, named("$share/@/@/a/#")), "job");
        finish(api.worker(name + "-other", named("$share/@-other/@/a/b")), "job");
        finish(api.worker(name + "-wide", named("$share/@-wide/@/#")), "job");
        assertThat(Cli.output("explain", "--topic", name + "/a/b", "--admin", api.url()))
                .contains(
                        named("stored in stream @,"),
                        named("stored in stream @-other,"),
                        named("stored in stream @-wide,"),
                        named("$share/@-wide/@/#"));
    }

    @Test
    void aRequestThatFitsTwoStreamsIsRefusedUntilItNamesOneOrGivesItsKey() {
        succeed("create @ @/# --key topic");
        succeed("create @-b @/# --key client-id");

        assertThat(refusal("create @-c @/a"))
                .contains(named("the streams @ and @-b fit"), "--stream NAME");
        assertThat(succeed("create @-c @/a --stream @-b").out())
                .contains(named("existing stream @-b."));
        assertThat(succeed("create @-d @/a --key topic").out())
                .contains(named("existing stream @."));
        assertThat(succeed("create @-e @/a --stream @-own").out())
                .contains(named("new stream @-own."));
    }

    @Test
    void aKeySharedPoolWithoutAKeyIsOrderedByTheUserPropertyAlsoBesideAnotherPool() {
        succeed("create @-archive @/# --key topic");

        assertThat(succeed("create @ @/# --type key_shared").out())
                .contains(named("new stream @."), "same key, user-property:key,");
        assertThat(succeed("create @ @/# --type key_shared").out()).contains("exists already");
    }

    @Test
    void besideAnArchiveAPoolHasItsDeadLettersListedOnceAndRedrivenToItAlone() {
        succeed("create @-archive @/#");
        assertThat(succeed("create @ @/a --max-attempts 1 --dead-letter-topic @/dead").out())
                .contains(named("new stream @."));
        // It has a copy of each letter, and looks like a stream that keeps some.
        succeed("create @-alerts @/+ --key user-property:original-key");
        publish("bad");
        RawClient worker = api.worker(name, named("$share/@/@/a"));
        worker.send("4003%04x80".formatted(worker.delivery().packetId()));
        api.awaitValue("/group/dead-letters?share=" + name, "/total", 1);

        api.call("POST", "/group/dead-letters/redrive?share=" + name, "{'all':true}");

        finish(worker, "bad");
        assertThat(api.get(named("/streams/@-archive/messages")).findValuesAsString("topic"))
                .containsExactly(name + "/a", name + "/dead");
        assertThat(api.get(named("/streams/@-dead")).path("messages").asInt()).isOne();
    }

    @Test
    void aKeySharedPoolWithoutAKeyReadsAStreamThatWasDeclaredWithOne() {
        api.call("POST", "/streams", named("{'name':'@','topics':['@/#'],'key':'topic-level:2'}"));

        assertThat(succeed("create @ @/# --type key_shared").out())
                .contains(named("existing stream @."), "same key, topic-level:2,");
    }

    @Test
    void aKeyMayBeAFieldOfTheJsonPayload() {
        succeed("create @ @/# --key json:meter.id");
        RawClient sender = api.client(name + "-sender");
        sender.publish(name + "/a", "{\"meter\":{\"id\":\"m7\"}}", 1);
        sender.publish(name + "/a", "no JSON", 1);

        assertThat(
                        api.get("/streams/" + name + "/messages")
                                .path("messages")
                                .findValuesAsString("key"))
                .containsExactly("m7", name + "-sender");
        assertThat(refusal("create @-b @/# --key json:$.id")).contains("json:FIELD");
    }

    @Test
    void theFirstGroupOfAStreamGetsTheJobsThatItWouldOtherwiseRemove() {
        api.call(
                "POST",
                "/streams",
                named("{'name':'@','topics':['@/#'],'retention':{'until-acknowledged':true}}"));
        publish("waiting");

        succeed("create @ @/#");

        finish(api.worker(name, named("$share/@/@/#")), "waiting");
    }

    @Test
    void warnsOfAnExistingStreamThatRemovesUnfinishedJobsAndLeavesItBehind() {
        api.call(
                "POST",
                "/streams",
                named("{'name':'@','topics':['@/#'],'retention':{'max-age':'1d'}}"));
        publish("history");

        assertThat(succeed("create @ @/# --stream @").err()).contains("also unfinished jobs");
        succeed("delete @");

        assertThat(api.get("/streams/" + name).path("messages").asInt()).isOne();
    }

    @Test
    void aPlainGroupKeepsItsBacklogItsOrderAndTheOptionsThatItWasGiven() {
        api.worker(name, named("$share/@/@/#")).leave();
        succeed("set @ --strategy hash_topic --max-attempts 3");
        publish("first", "second");

        succeed("create @ @/#");
        publish("third");

        assertThat(settings("strategy", "key", "max-attempts", "on-reject"))
                .containsExactly("key_shared", "topic", "3", "redeliver");
        finish(api.worker(name + "-new", named("$share/@/@/#")), "first", "second", "third");
    }

    @Test
    void aPlainGroupThatWasToldToRetryForGoodKeepsThat() {
        api.worker(name, named("$share/@/@/#")).leave();
        succeed("set @ --max-attempts 0");

        succeed("create @ @/#");

        assertThat(settings("max-attempts", "retry-for")).containsExactly("0", "0s");
    }

    @Test
    void saysThatTheBacklogOfAPlainGroupStillMovesAndIsNotDeletedMeanwhile() {
        RawClient worker = api.worker(name, named("$share/@/@/#"));
        succeed("set @ --strategy key_shared");
        publish("running", "queued");
        Received running = worker.delivery();

        JsonNode answer = api.call("POST", "/groups", named("{'share':'@','filter':'@/#'}"));

        assertThat(answer.path("moving").asString("")).contains("Moving the backlog");
        assertThat(refusal("delete @")).contains("unfinished job");
        worker.acknowledge(running);
        succeed("create @ @/#");
        assertThat(group().path("problems").findValuesAsString("kind"))
                .doesNotContain("moving_backlog");
        finish(worker, "queued");
    }

    @Test
    void deletesUnfinishedJobsOnlyOnRequestAndTheStreamWithItsLastGroup() {
        succeed("create @ @/#");
        succeed("create @-idle @/b");
        publish("job");

        assertThat(refusal("delete @")).contains("1 unfinished job", "--discard");
        assertThat(succeed("delete @ --discard").out()).doesNotContain("stream");
        assertThat(succeed("delete @-idle --discard").out()).contains(named("and the stream @."));
        assertThat(api.status("GET", "/streams/" + name)).isEqualTo(404);
    }

    @Test
    void theWorkersOfADeletedGroupGoOnAsAPlainOne() {
        succeed("create @ @/#");
        RawClient worker = api.worker(name, named("$share/@/@/#"));

        JsonNode answer = api.call("DELETE", "/group?share=" + name, "");
        publish("live");

        assertThat(answer.path("warnings").toString()).contains("plain group");
        finish(worker, "live");
        assertThat(refusal("delete @")).contains("is not durable");
    }

    @Test
    void aPlainGroupWithoutConnectedWorkersIsDeletedAndTheirOtherSubscriptionsStay() {
        RawClient worker = api.worker(name, named("$share/@/@/#"));
        worker.subscribe("other", 1);
        assertThat(refusal("delete @")).contains("has connected workers");
        worker.leave();
        api.awaitValue("/group?share=" + name, "/connected", 0);
        publish("job");

        assertThat(refusal("delete @")).contains("1 unfinished job");
        assertThat(succeed("delete @ --discard").out()).contains(named("Deleted $share/@/@/#."));

        ApiBroker.eventually(
                () -> assertThat(api.status("GET", "/group?share=" + name)).isEqualTo(404));
        assertThat(api.get("/client?id=" + name).path("subscriptions")).hasSize(1);
    }

    @Test
    void aBrokerWithoutStorageSaysWhatItNeeds() {
        try (ApiBroker volatileBroker = new ApiBroker()) {
            assertThat(
                            Cli.run(
                                            "groups",
                                            "create",
                                            "pool",
                                            "jobs/#",
                                            "--admin",
                                            volatileBroker.url())
                                    .err())
                    .contains("storage");
        }
    }

    private String named(String text) {
        return text.replace("@", name);
    }

    private Cli run(String line) {
        return Cli.run(named("groups " + line + " --admin " + api.url()).split(" "));
    }

    private Cli succeed(String line) {
        Cli result = run(line);
        assertThat(result.status()).as(result.err()).isZero();
        return result;
    }

    private String refusal(String line) {
        Cli result = run(line);
        assertThat(result.status()).as(result.out()).isNotZero();
        return result.err();
    }

    private JsonNode group() {
        return api.get("/group?share=" + name);
    }

    private Stream<String> settings(String... keys) {
        JsonNode settings = group().path("settings");
        return Stream.of(keys).map(key -> settings.path(key).asString());
    }

    private void publish(String... jobs) {
        RawClient device = api.client(name + "-device");
        Stream.of(jobs).forEach(job -> device.publish(name + "/a", job, 1));
    }

    private static void finish(RawClient worker, String... jobs) {
        for (String job : jobs) {
            Received delivery = worker.delivery();
            assertThat(delivery.text()).isEqualTo(job);
            worker.acknowledge(delivery);
        }
    }
}
