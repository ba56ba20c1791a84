package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.Commands;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** {@code rotamq groups set} with a new key, filter or number of partitions. */
class RedefineGroupIT {
    @AutoClose private static ApiBroker shared;
    private static int groups;

    /** Stands for {@code @} in commands and expected texts. */
    private final String name = "r" + groups++;

    private ApiBroker api = shared;
    @TempDir private Path directory;

    @BeforeAll
    static void start(@TempDir Path data) {
        shared = new ApiBroker("storage.enabled=true", "node.data=" + data);
    }

    @Test
    void saysWhatItWaitsForAndARunnerFollowsByItself() throws IOException {
        succeed("groups create @ @/# --key topic --max-attempts 3 --max-members 5");
        publish("a/kwh", "1", "2");

        assertThat(
                        succeed("groups set @ --key topic-level:2 --filter @/+/kwh --partitions 4")
                                .out())
                .contains(
                        named(
                                "changing to the filter @/+/kwh and the key topic-level:2 and 4"
                                        + " partitions"),
                        "first finishes 2 jobs",
                        "waits for a worker");
        publish("a/kwh", "3");
        publish("a/volt", "no job");
        JsonNode changing = group();
        assertThat(changing.at("/waiting/messages").asInt()).isEqualTo(3);
        assertThat(changing.at("/change/later-jobs").asInt()).isOne();
        assertThat(changing.at("/change/waits-for").asString()).isEqualTo("workers");
        assertThat(api.get(named("/streams/@-2")).path("reserved-for").asString())
                .isEqualTo(named("$share/@/@/#"));
        assertThat(
                        api.send("GET", "/metrics", "")
                                .body()
                                .lines()
                                .filter(line -> line.contains(named("share=\"@\""))))
                .anyMatch(line -> line.matches("rotamq_share_group_changing.* 1(\\.0)?"))
                .anyMatch(line -> line.matches("rotamq_share_group_backlog_messages.* 3(\\.0)?"));
        succeed("groups set @ --filter $share/@/@/+/kwh --partitions 4");
        assertThat(refusal("groups delete @")).contains("3 unfinished jobs");

        assertThat(drain()).containsExactly("1", "2", "3");
        // Removes only the rule of the former filter, so max-members stays.
        api.call("DELETE", named("/sharing?share=@&filter=@/%23"), "");
        JsonNode changed =
                api.get("/group?share=" + name + "&filter=" + ApiBroker.encoded(name + "/#"));
        assertThat(
                        Stream.of(
                                        "/filter",
                                        "/stream",
                                        "/partitions",
                                        "/settings/key",
                                        "/settings/max-attempts",
                                        "/settings/max-members")
                                .map(field -> changed.at(field).asString()))
                .containsExactly(named("@/+/kwh"), named("@-2"), "4", "topic-level:2", "3", "5");
        assertThat(changed.path("problems")).isEmpty();
        assertThat(api.status("GET", named("/streams/@"))).isEqualTo(404);
        try (RunningWork old =
                new RunningWork(api.port("mqtt"), named("$share/@/@/#"), "--", "true")) {
            assertThat(old.exitStatus()).isOne();
            assertThat(old.log()).contains(named("subscribe to '$share/@/@/+/kwh'"));
        }
        assertThat(refusal("groups create @ @/#")).contains("groups set --filter");
    }

    @Test
    void aResendAfterTheChangeIsOneJobAlsoAfterAnExportIsAppliedWithPrune() throws IOException {
        try (ApiBroker own = TestGroup.broker(directory.resolve("data"))) {
            api = own;
            succeed("groups create @ @/# --key topic --deduplicate json:n");
            publish("a", "{\"n\":1}");
            succeed("groups set @ --key topic-level:2 --partitions 2");
            drain();
            api.awaitValue("/group?share=" + name, "/stream", named("@-2"));

            String exported = succeed("export").out();
            succeed(
                    "apply --prune --discard "
                            + Files.writeString(directory.resolve("groups.yaml"), exported));
            publish("a", "{\"n\":1}", "{\"n\":2}");

            assertThat(exported).doesNotContain("streams:");
            assertThat(drain()).containsExactly("{\"n\":1}", "{\"n\":2}");
        }
    }

    @Test
    void aMistypedFilterIsUndoneByTheCommandThatItsWarningGives() throws IOException {
        succeed("groups create @ @/# --key topic");
        publish("a", "1");
        String warning = succeed("groups set @ --filter typo/#").err();
        String undo =
                warning.replaceFirst("(?s).*To undo that: rotamq ", "")
                        .lines()
                        .findFirst()
                        .orElseThrow();

        assertThat(succeed(undo.replace("'", "")).out())
                .contains("changing back to its present key");
        publish("a", "2");
        assertThat(drain()).containsExactly("1", "2");
        assertThat(group().path("problems")).isEmpty();
        assertThat(streams()).containsExactly(named("@-3"));
    }

    @Test
    void aRunnerFollowsEachCorrectionThatHasJobs() throws IOException {
        succeed("groups create @ @/a --key topic");
        publish("a", "1");
        succeed("groups set @ --filter @/#");
        publish("b", "2");
        succeed("groups set @ --filter @/a");
        publish("a", "3");
        publish("b", "no job");

        assertThat(group().at("/change/later-jobs").asInt()).isEqualTo(2);
        assertThat(succeed("export").out()).doesNotContain("$kept", named("@/#"));
        assertThat(refusal("groups delete @")).contains("3 unfinished jobs");
        assertThat(drain()).containsExactly("1", "2", "3");
    }

    @Test
    void theTypeOfTheLaterJobsCanBeCorrectedAndFollowsAnUndoneKey() {
        succeed("groups create @ @/#");
        String key = group().at("/settings/key").asString();
        publish("a", "1");
        succeed("groups set @ --key json:id --affinity none");
        succeed("groups set @ --key " + key);
        assertThat(group().at("/change/type").asString()).isEqualTo("shared");

        succeed("groups set @ --type failover");
        assertThat(group().at("/change/type").asString()).isEqualTo("failover");
        assertThat(streams()).containsExactly(name, named("@-3"));
    }

    @Test
    void aStreamGoesWithItsChangingGroupOnceTheOtherGroupIsDeleted() throws IOException {
        succeed("groups create @ @/# --key topic");
        succeed("groups create other@ @/# --stream @");
        publish("a", "1");
        succeed("groups set @ --partitions 2");
        succeed("groups delete other@ --discard");

        assertThat(drain()).containsExactly("1");
        assertThat(streams()).containsExactly(named("@-2"));
    }

    @Test
    void aStreamThatOnlyKeepsFinishedJobsGetsNoWarningAndGoesWithTheGroup() {
        succeed("groups create @ @/# --key topic-level:2 --keep 1h");
        succeed("groups set @ --partitions 2 --wait");

        assertThat(api.get(named("/streams/@")).path("problems")).isEmpty();
        succeed("groups delete @");
        assertThat(streams()).isEmpty();
    }

    @Test
    void theBacklogHasBothKindsOfJobAndWhatWasPurgedStaysCounted() {
        succeed("groups create @ @/# --key topic-level:2");
        publish("a", "1", "2", "3", "4", "5", "6");
        succeed("groups set @ --partitions 2");
        publish("a", "1", "2", "3", "4", "5");
        publish("b", "1", "2", "3");
        assertThat(succeed("groups jobs @").out())
                .contains("The backlog is 14: 14 waiting", "later jobs (8)");

        succeed("streams purge --yes @-2 --key b");
        assertThat(group().at("/waiting/messages").asInt()).isEqualTo(11);
        assertThat(succeed("groups purge --yes @").err()).contains("from after the change (5)");
        api.awaitValue("/group?share=" + name, "/stream", named("@-2"));
        assertThat(group().at("/waiting/messages").asInt()).isEqualTo(5);
        assertThat(group().at("/dropped/purged").asInt()).isEqualTo(9);
    }

    @Test
    void aLaterJobIsFoundByTheIdThatItsPublisherWasTold() {
        succeed("groups create @ @/# --key topic");
        publish("a", "1");
        succeed("groups set @ --partitions 2");
        String message = named("{\"topic\": \"@/b\", \"payload\": \"later\", \"qos\": 1}");
        String id = api.call("POST", "/publish", message).at("/jobs/0/id").asString();

        assertThat(succeed("groups job @ " + id).out()).contains("waiting", named("@/b"), "later");
    }

    @Test
    void deletingItsStreamCountsTheLaterJobsToo() {
        succeed("groups create @ @/# --key topic");
        publish("a", "1");
        succeed("groups set @ --partitions 2");
        publish("a", "2", "3");

        assertThat(api.call("DELETE", named("/streams/@?discard=true"), "").path("dropped").asInt())
                .isEqualTo(3);
        assertThat(streams()).isEmpty();
    }

    @Test
    void theWarningsAreAboutTheKeyThatNewJobsGet() {
        succeed("groups create @ @/# --key topic");
        publish("a", "1");
        succeed("groups set @ --key topic-level:1");
        assertThat(problems()).contains("key_constant");

        succeed("groups set @ --key topic-level:2");
        assertThat(problems()).doesNotContain("key_constant");
    }

    @Test
    void explainSaysThatALaterJobWaitsAndThatTheOldTopicsAreNoJobs() {
        succeed("groups create @ @/a --key topic");
        api.client(name + "-worker").subscribe(named("$share/@/@/a"), 1);
        publish("a", "1");
        succeed("groups set @ --filter @/b");

        assertThat(succeed("explain --topic @/b").out())
                .contains("first finishes the jobs from before its change");
        assertThat(succeed("explain --topic @/a").out()).doesNotContain(named("$share/@/"));
    }

    @Test
    void warnsWhileTheLaterJobsExceedTheLimitThatTheyWillGet() {
        succeed("groups create @ @/# --key topic");
        succeed("streams update @ --max-messages 2");
        publish("a", "1");
        succeed("groups set @ --partitions 2");
        publish("a", "2", "3");
        assertThat(succeed("groups show @").out()).doesNotContain("will be dropped");

        publish("a", "4");
        assertThat(succeed("groups show @").out()).contains("the oldest will be dropped");
    }

    @Test
    void aStreamThatStaysWithoutGroupOrLimitIsNamedUntilItGetsOne() {
        succeed("streams create @ --topics @/#");
        succeed("groups create @ @/# --stream @");
        succeed("groups create other@ @/# --stream @");
        succeed("groups set other@ --key topic --wait");
        assertThat(succeed("groups set @ --key topic --wait").err())
                .contains(named("Stream @ goes on storing"));

        assertThat(run("status").out())
                .containsOnlyOnce(named("Stream @ goes on storing every message"));
        succeed("streams update @ --max-age 7d");
        assertThat(problems()).isEmpty();
    }

    @Test
    void itsRulesFollowAChangeOfTheFilterAndGoWithIt() {
        succeed("groups create @ @/a --key topic --max-members 5");
        publish("a", "1");
        succeed("groups set @ --filter @/b");
        succeed("groups set @ --max-members 7");
        succeed("groups purge --yes @");
        api.awaitValue("/group?share=" + name, "/filter", named("@/b"));

        assertThat(group().at("/settings/max-members").asInt()).isEqualTo(7);
        assertThat(api.get("/groups").path("problems").toString()).doesNotContain(named("@/a"));
        succeed("groups delete @");
        assertThat(api.get("/sharing/rules").toString()).doesNotContain(named("@/a"));
    }

    private List<String> problems() {
        return group().path("problems").findValuesAsString("kind");
    }

    /** Those that are named after this test's group. */
    private List<String> streams() {
        return api.get("/streams").path("streams").values().stream()
                .map(each -> each.path("name").asString())
                .filter(each -> each.matches(name + "(-.*)?"))
                .toList();
    }

    @Test
    void aKeyMakesASharedGroupKeepOrder() {
        succeed("groups create @ @/#");

        assertThat(succeed("groups set @ --key json:id --wait").out())
                .contains("Jobs with the same key, json:id, run one at a time");
    }

    @Test
    void theAdviceOfARepeatedCreateWorks() {
        succeed("groups create @ @/# --key topic");
        String create = "groups create @ @/# --key json:id --partitions 2 --deduplicate json:n";

        String advice = refusal(create).strip().replaceFirst("(?s).*change it with ", "");
        Stream.of(advice.split(", and then "))
                .forEach(command -> succeed(command.replace("rotamq ", "").replace("'", "")));

        assertThat(succeed(create).out()).contains("exists already", "json:id");
    }

    @Test
    void aCreateWithAnotherFilterNamesBothGroupsAndTheCommandsThatChangeAFilter() {
        succeed("groups create @ @/a");

        String warning = succeed("groups create @ @/b").err();

        assertThat(warning)
                .contains(named("$share/@/@/b and $share/@/@/a are two groups with one name"));
        Stream.of(
                        warning.replaceFirst("(?s).*?filter, run ", "")
                                .lines()
                                .findFirst()
                                .orElseThrow()
                                .split(", and then "))
                .forEach(command -> succeed(command.replace("rotamq ", "").replace("'", "")));
        api.awaitValue("/group?share=" + name, "/filter", named("@/b"));
    }

    @Test
    void anEditedFilterInTheFileGetsAWarningThatNamesBothGroups() throws IOException {
        try (ApiBroker first = declaring("@/a")) {
            api = first;
            assertThat(refusal("groups set @ --partitions 2"))
                    .contains("Remove the group from the file");
        }
        try (ApiBroker second = declaring("@/b")) {
            api = second;
            assertThat(succeed("groups show @ @/b").out())
                    .contains(
                            named("$share/@/@/b and $share/@/@/a are two groups"),
                            named("groups set '$share/@/@/a' --filter '@/b'"));
        }
    }

    private ApiBroker declaring(String filter) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        named(
                                "streams: [{name: @, topics: ['@/#'], subscriptions: [{share: @,"
                                        + " filter: '"
                                        + filter
                                        + "'}]}]"));
        return new ApiBroker(
                file, "storage.enabled=true", "node.data=" + directory.resolve("data"));
    }

    @Test
    void aBackupHasTheChangeAndBothKindsOfJob() throws IOException {
        succeed("groups create @ @/# --key topic");
        publish("a", "1");
        succeed("groups set @ --partitions 2");
        publish("a", "2");
        succeed("backup " + directory.resolve("backup"));
        Cli.output(
                "restore",
                directory.resolve("backup").toString(),
                "--data",
                directory.resolve("data").toString());

        try (ApiBroker restored =
                new ApiBroker("storage.enabled=true", "node.data=" + directory.resolve("data"))) {
            api = restored;
            assertThat(drain()).containsExactly("1", "2");
            assertThat(group().path("partitions").asInt()).isEqualTo(2);
        }
    }

    @Test
    void aJobThatDiedBeforeTheChangeIsFoundRedrivenAndSkippedByItsId() {
        succeed("groups create @ @/# --key topic");
        publish("a", "bad");
        String id;
        try (RunningWork _ = work("false")) {
            api.awaitValue("/group?share=" + name, "/failing/jobs", 1);
            id = api.get("/group/jobs?share=" + name).at("/items/0/id").asString();
            ApiBroker.eventually(() -> succeed("groups jobs @ --skip " + id));
        }
        succeed("groups set @ --filter @/+ --partitions 3 --wait");
        String job = "/group/job?share=" + name + "&id=" + id;
        api.awaitValue(job, "/state", "dead");

        succeed("groups dead-letters @ --redrive all");
        try (RunningWork _ = work("false")) {
            api.awaitValue(job, "/state", "failing");
            ApiBroker.eventually(() -> succeed("groups jobs @ --skip " + id));
        }
        api.awaitValue("/group?share=" + name, "/dead-letters/waiting", 1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                  | --partitions 0                 | partitions
                    ''                  | --key level:                   | topic-level:N
                    ''                  | --filter a/#/b                 | filter
                    ''                  | --filter $share/other/a        | keeps its share name
                    ''                  | --filter $SYS/#                | reserved for the broker
                    ''                  | --partitions 2 --type nonsense | key_shared
                    --sequence json:seq | --partitions 2                 | --sequence none
                    """)
    void refusesWithTheCauseAndChangesNothing(String options, String change, String cause) {
        succeed(("groups create @ @/# --key topic " + options).strip());

        assertThat(refusal("groups set @ --max-attempts 7 " + change)).contains(cause);
        assertThat(group().at("/settings/max-attempts").asInt()).isEqualTo(10);
        assertThat(group().path("stream").asString()).isEqualTo(name);
    }

    private RunningWork work(Object... arguments) {
        return new RunningWork(
                Commands.of(
                        "--group",
                        name,
                        "--broker=127.0.0.1:" + api.port("mqtt"),
                        "--",
                        Commands.of(arguments)));
    }

    /** The payloads that a runner gets until the group is empty. */
    private List<String> drain() throws IOException {
        Path done = directory.resolve("done");
        try (RunningWork work =
                new RunningWork(
                        Commands.of(
                                "--group",
                                name,
                                "--broker=127.0.0.1:" + api.port("mqtt"),
                                "--until-empty",
                                "--",
                                "sh",
                                "-c",
                                "(cat; echo) >> " + done))) {
            assertThat(work.exitStatus()).as(work::log).isZero();
        }
        return Files.readAllLines(done);
    }

    private String named(String text) {
        return text.replace("@", name);
    }

    private Cli run(String line) {
        return Cli.run(Map.of("ROTAMQ_ADMIN", api.url()), named(line).split(" "));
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

    private void publish(String topic, String... jobs) {
        RawClient device = api.client(name + "-device");
        Stream.of(jobs).forEach(job -> device.publish(name + "/" + topic, job, 1));
    }
}
