package io.rotamq.core.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.job.deadletter.queue.StoredDeadLetter;
import io.rotamq.core.job.retry.DeadLetter;
import io.rotamq.core.job.retry.ErrorText;
import io.rotamq.core.job.retry.FailedAttempt;
import io.rotamq.core.job.retry.FailureReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a job and its dead letter say about its origin and its failures. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class JobHistoryTest {
    private static final String AFTER = "after-dead-letter";
    private static final String[] DETAILS = {"rotamq-job", "details"};

    private final StreamWorld world;

    JobHistoryTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    @Test
    void aDeadLetterHasTheFirstAndTheLastFourAttemptsThroughACrash() {
        world.declare(GroupType.KEY_SHARED, 1, StreamWorld.policy(0, 9));
        world.publish(1, "k");
        long begun = world.wall();
        for (int attempt = 1; attempt <= 9; attempt++) {
            StreamClient worker = world.worker("w" + attempt, 1);
            Seen job = next(worker);
            worker.unsubscribe();
            worker.reject(job, error("error " + attempt));
            world.pass(300);
            if (attempt == 6) {
                world.crash();
            }
        }

        StoredDeadLetter letter = letter(0);
        assertThat(letter.attempts())
                .extracting(FailedAttempt::number, FailedAttempt::worker, FailedAttempt::error)
                .containsExactly(
                        tuple(1, "w1", "error 1"),
                        tuple(6, "w6", "error 6"),
                        tuple(7, "w7", "error 7"),
                        tuple(8, "w8", "error 8"),
                        tuple(9, "w9", "error 9"));
        assertThat(letter.attempts())
                .map(FailedAttempt::time)
                .isSorted()
                .allMatch(time -> time >= begun && time <= world.wall());
        assertThat(letter.error()).isEqualTo("error 9");
        assertThat(rows(RowTable.FAILING_JOB)).isZero();
    }

    @Test
    void everyKindOfFailureHasItsCause() {
        world.declare(GroupType.SHARED, 1, StreamWorld.policy(1_000, 5));
        world.publish(1, "k");
        StreamClient plain = world.worker("plain", 1);
        plain.reject(next(plain), Details.reason("a Reason String"));
        next(plain);
        plain.kill();
        StreamClient explicit = explicit("explicit");
        settle(explicit, next(explicit), "retry", "a settlement's error");
        next(explicit);

        settle(explicit, next(explicit), "dead its reason", "the last error");
        world.pass(500);

        assertThat(letter(0).attempts())
                .extracting(FailedAttempt::reason, FailedAttempt::error)
                .containsExactly(
                        tuple(FailureReason.REJECTED, "a Reason String"),
                        tuple(FailureReason.DISCONNECTED, ErrorText.CONNECTION_LOST),
                        tuple(FailureReason.REJECTED, "a settlement's error"),
                        tuple(FailureReason.ACK_TIMEOUT, ErrorText.timeout(1_000)),
                        tuple(FailureReason.REJECTED, "the last error"));
    }

    @Test
    void anErrorIsCutBetweenCharactersAndLosesItsControlCharacters() {
        world.declare(GroupType.SHARED, 1, StreamWorld.policy(0, 1));
        world.publish(1, "k");
        StreamClient worker = world.worker("w", 1);

        worker.reject(next(worker), error("a\n\033[1m" + "😀".repeat(10_000)));
        world.pass(500);

        assertThat(letter(0).error()).isEqualTo("a  [1m" + "😀".repeat(254));
    }

    @Test
    void aPlainGroupsDeadLetterHasTheLastError() {
        assumeFalse(world instanceof StreamCluster, "the session's node gives the job up");
        GroupSettings base = GroupSettings.DEFAULTS;
        GroupSettings settings =
                new GroupSettings(
                        "test",
                        base.choice(),
                        base.offlineWorkers(),
                        base.backlog(),
                        100,
                        StreamWorld.policy(0, 2));
        world.node.regroup((_, _) -> settings);
        StreamClient reader = world.connect("reader", 10, 0).work();
        reader.subscribe("dead/#", 1);
        StreamClient worker = world.worker("w", 1);
        world.publish(1, "k");

        worker.reject(next(worker), error("first"));
        world.pass(500);
        worker.reject(next(worker), error("last"));
        world.pass(500);

        assertThat(reader.seen.getFirst().property("dead-letter-detail")).isEqualTo("last");
    }

    @Test
    void aJobHasItsIdTimeAndPublisherOnlyForAWorkerThatAsks() {
        world.declare(GroupType.SHARED, 1);
        StreamClient silent = world.worker("silent", 1);
        long before = world.wall();
        world.publish(1, "k");
        assertThat(added(next(silent)))
                .containsOnlyKeys("stream", "partition", "offset", "key", "attempt", "stream-id");
        silent.kill();

        Map<String, String> job = added(next(world.worker("asking", 1, DETAILS)));

        assertThat(job).containsEntry("job-id", id(0)).containsEntry("publisher", "publisher");
        assertThat(job.get("time")).matches("2023-11-14T..:..:..\\.[0-9]{3}Z");
        assertThat(Instant.parse(job.get("time")).toEpochMilli()).isBetween(before, world.wall());
    }

    @Test
    void aResumedSessionStillGetsTheDetails() {
        world.declare(GroupType.SHARED, 1);
        world.connect("w", 1, 600).subscribe(StreamWorld.GROUP, 1, DETAILS);
        world.pass(500);
        world.crash();

        StreamClient resumed = world.connect("w", 1, 600);
        world.publish(1, "k");

        assertThat(added(next(resumed))).containsEntry("job-id", id(0));
    }

    @Test
    void aRedrivenJobKeepsItsIdTimeAndPublisherAndTellsItsRedrivesApart() {
        world.declare(GroupType.KEY_SHARED, 1);
        StreamClient worker = world.worker("w", 1, DETAILS);
        world.publish(1, "k");
        Seen job = next(worker);
        Map<String, String> first = added(job);

        for (int round = 0; round < 2; round++) {
            worker.reject(job, "dead");
            world.pass(1_000);
            assertThat(letter(round).jobId()).isEqualTo(id(0));
            redrive();
            job = next(worker);

            assertThat(added(job))
                    .containsEntry("job-id", id(0))
                    .containsEntry("time", first.get("time"))
                    .containsEntry("publisher", "publisher")
                    .containsEntry("redriven", "orders-dead:0:" + round)
                    .containsEntry("attempt", "1")
                    .doesNotContainKey(AFTER);
            assertThat(UserProperties.decode(job.publish().properties()).getFirst().name())
                    .isEqualTo("stream");
        }
    }

    @Test
    void aPublisherCannotGiveItsJobAnotherId() {
        world.declare(GroupType.KEY_SHARED, 1);
        StreamClient worker = explicit("w", DETAILS);
        String[] forged = {
            "attempt",
            "7",
            "stream-id",
            "1",
            "job-id",
            "1-0-9",
            "job-time",
            "never",
            "redriven",
            "a:0:0"
        };
        world.connect("device", 1, 0)
                .publish(
                        "orders/k",
                        "k:0",
                        1,
                        -1,
                        false,
                        UserProperties.append(Publish.NO_PROPERTIES, forged));

        Seen job = next(worker);
        assertThat(added(job)).containsEntry("job-id", id(0)).doesNotContainKey("redriven");
        assertThat(job.property("stream-id") + "-0-0").isEqualTo(id(0));
        settle(worker, job, "dead", "");
        world.pass(1_000);
        redrive();

        assertThat(added(next(worker))).containsEntry("job-id", id(0));
    }

    @ParameterizedTest
    @EnumSource(names = "SHARED", mode = EnumSource.Mode.EXCLUDE)
    void onlyTheNextJobOfAKeyNamesTheOneThatWasGivenUp(GroupType type) {
        giveUpFirstJob(type);
        world.crash();
        StreamClient worker = world.worker("w", 1);
        world.publish(1, "other");
        world.publish(2, "k");
        assertThat(added(succeed(worker))).containsEntry("key", "other").doesNotContainKey(AFTER);

        Seen successor = next(worker);
        assertThat(added(successor)).containsEntry(AFTER, id(0));
        worker.reject(successor, "retry 2s");
        world.pass(300);
        world.crash();
        worker = world.worker("w", 1);
        assertThat(added(succeed(worker)))
                .containsEntry(AFTER, id(0))
                .containsEntry("attempt", "2");
        assertThat(added(succeed(worker))).doesNotContainKey(AFTER);
        world.pass(500);
        assertThat(rows(RowTable.GIVEN_UP_KEY)).isZero();
    }

    @Test
    void afterTwoDeadLettersTheNextJobNamesTheSecond() {
        giveUpFirstJob(GroupType.KEY_SHARED);
        StreamClient worker = world.worker("w", 1);
        world.publish(2, "k");

        worker.reject(next(worker), "dead");

        assertThat(added(next(worker))).containsEntry(AFTER, id(1));
    }

    @Test
    void aPartitionForgetsItsOldestKeyBeyondItsShareOfTheLimit() {
        assumeFalse(world instanceof StreamCluster, "the rule is the same");
        int partitions = StreamDefinition.MAX_PARTITIONS;
        String[] keys =
                IntStream.iterate(0, i -> i + 1)
                        .mapToObj(i -> "k" + i)
                        .filter(key -> Stream.partitionOf(key, partitions) == 0)
                        .limit(250_000 / partitions + 1)
                        .toArray(String[]::new);
        world.declare(GroupType.KEY_SHARED, partitions, StreamWorld.policy(0, 1));
        StreamClient worker = world.worker("w", 32).work(_ -> Answer.REJECT);
        world.publish(1, keys);
        world.pass(500);
        assertThat(rows(RowTable.GIVEN_UP_KEY)).isEqualTo(keys.length - 1);
        worker.work(_ -> Answer.NONE);

        world.publish(1, keys[0], keys[1]);

        assertThat(added(next(worker))).doesNotContainKey(AFTER);
        assertThat(added(next(worker))).containsEntry(AFTER, id(1));
    }

    @Test
    void aLetterOfAnEarlierReleaseIsRedrivenWithItsId() {
        assumeFalse(world instanceof StreamCluster, "the rule is the same");
        giveUpFirstJob(GroupType.KEY_SHARED);
        StreamRecord letter = world.deadLetters().getFirst();
        byte[] properties =
                Arrays.copyOf(
                        letter.properties(),
                        UserProperties.lastIndexOf(
                                letter.properties(), DeadLetter.JOB_ID.getBytes(UTF_8)));
        byte[] released =
                StreamRecord.encode(
                        new Publish(
                                letter.topic(),
                                letter.payload(),
                                1,
                                false,
                                false,
                                0,
                                -1,
                                properties),
                        letter.publisher(),
                        letter.key(),
                        0);
        StreamRecord.exempt(released);
        Streams streams = world.node.streams();
        streams.backend()
                .owned(streams.catalog().find("orders-dead").orElseThrow())
                .partitions()
                .getFirst()
                .append(released, null);
        world.pass(500);
        assertThat(letter(1).jobId()).isNull();

        redrive();

        StreamClient worker = world.worker("w", 1);
        succeed(worker);
        assertThat(added(next(worker)))
                .containsEntry("redriven", "orders-dead:0:1")
                .containsEntry("job-id", world.streamStatus().definition().id() + "-0-0");
    }

    @Test
    void aGroupWithoutOrderNamesNoPreviousJob() {
        giveUpFirstJob(GroupType.SHARED);
        world.publish(1, "k");

        assertThat(added(next(world.worker("w", 1)))).doesNotContainKey(AFTER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSeekAndTheGroupsDeletionLeaveNoRow(boolean deleted) {
        assumeFalse(world instanceof StreamCluster, "its logs are not at hand");
        giveUpFirstJob(GroupType.KEY_SHARED);
        StreamClient worker = world.worker("w", 1);
        world.publish(1, "other");
        worker.reject(next(worker), "retry 1h");
        world.pass(500);
        assertThat(List.of(rows(RowTable.FAILING_JOB), rows(RowTable.GIVEN_UP_KEY)))
                .containsExactly(2L, 1L);

        if (deleted) {
            world.change(catalog ->
                    catalog.with(catalog.get(StreamWorld.STREAM).without(StreamWorld.group())));
        } else {
            world.seek(Position.LATEST);
        }

        assertThat(rows(RowTable.FAILING_JOB) + rows(RowTable.GIVEN_UP_KEY)).isZero();
    }

    private void giveUpFirstJob(GroupType type) {
        world.declare(type, 1, StreamWorld.policy(0, 5));
        StreamClient worker = world.worker("first", 1);
        world.publish(1, "k");
        worker.reject(next(worker), "dead");
        world.pass(500);
        worker.kill();
        world.pass(500);
    }

    private StreamClient explicit(String id, String... properties) {
        StreamClient client = world.connect(id, 10, 0);
        client.explicit = true;
        client.subscribe(StreamWorld.GROUP, 1, properties);
        return client;
    }

    /** Takes the oldest job that the worker has not been asked for. */
    private Seen next(StreamClient worker) {
        for (int i = 0; i < 200 && worker.unanswered.isEmpty(); i++) {
            world.pass(50);
        }
        return worker.unanswered.removeFirst();
    }

    private Seen succeed(StreamClient worker) {
        Seen job = next(worker);
        worker.answer(job, true);
        return job;
    }

    private static void settle(StreamClient worker, Seen job, String result, String error) {
        worker.publish(
                job.property("rotamq-settle"),
                result,
                1,
                -1,
                false,
                UserProperties.append(Publish.NO_PROPERTIES, ErrorText.PROPERTY, error));
    }

    private static Details error(String text) {
        return new Details("a Reason String", List.of(new UserProperty(ErrorText.PROPERTY, text)));
    }

    /** The broker's user properties. */
    private static Map<String, String> added(Seen job) {
        Map<String, String> added = new HashMap<>();
        for (UserProperty each : UserProperties.decode(job.publish().properties())) {
            if (each.name().equals("stream")) {
                added.clear();
            }
            added.put(each.name(), each.value());
        }
        return added;
    }

    private String id(long offset) {
        return JobIds.at(world, offset).toString();
    }

    private StoredDeadLetter letter(int index) {
        return Objects.requireNonNull(StoredDeadLetter.of(world.deadLetters().get(index)));
    }

    private void redrive() {
        world.<DeadLetterReply>call(then ->
                world.node
                        .streams()
                        .deadLetters(
                                "orders-dead",
                                0,
                                new DeadLetterRequest(
                                        DeadLetterRequest.Action.REDRIVE,
                                        StreamWorld.GROUP,
                                        List.of(),
                                        0,
                                        10),
                                then));
    }

    private long rows(RowTable table) {
        return world.logs.values().stream().mapToLong(log -> log.rows(table.all()).size()).sum();
    }
}
