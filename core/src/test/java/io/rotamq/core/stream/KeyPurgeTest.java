package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.rotamq.core.durablegroup.JobSnapshot.State;
import io.rotamq.core.durablegroup.parking.ParkingPolicy.Limits;
import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.purge.LetterOrigin;
import io.rotamq.core.stream.purge.PurgeReply;
import io.rotamq.core.stream.purge.PurgeRequest;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Purged records reach nobody again, wherever their jobs were. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class KeyPurgeTest {
    private static final GroupOptions PATIENT = StreamWorld.policy(0, 0);
    private static final Retention UNTIL_ACKNOWLEDGED = new Retention(0, 0, 0, true);
    private static final String LETTERS = "orders-dead";

    private final StreamWorld world;

    KeyPurgeTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    private void declare(GroupType type, Retention retention, GroupOptions options) {
        world.declare(
                StreamWorld.stream(1, retention, StreamWorld.group("billing", type, options)));
    }

    private void publish(int rounds, String... keys) {
        world.publish(rounds, keys);
        world.pass(500);
    }

    private PurgeReply purge(String key) {
        return world.purge(StreamWorld.STREAM, 0, key);
    }

    private StreamClient rejecting(Predicate<Seen> fails) {
        return world.worker("a", 32).work(job -> fails.test(job) ? Answer.REJECT : Answer.ACK);
    }

    private void restart() {
        if (world instanceof StreamCluster cluster) {
            cluster.clients.forEach(StreamClient::cut);
            for (String node : StreamCluster.NAMES) {
                cluster.kill(node);
                cluster.start(node);
                world.pass(4_000);
            }
        } else {
            world.crash();
        }
    }

    @ParameterizedTest
    @EnumSource
    void noDeliveryReadOrReplayHasThemAgainAfterARestart(GroupType type) {
        declare(type, Retention.FOREVER, PATIENT);
        StreamClient first = world.worker("a");
        publish(2, "gone", "stays");
        first.kill();
        publish(3, "gone", "stays");

        assertThat(purge("gone"))
                .extracting(PurgeReply::records, PurgeReply::jobs)
                .containsExactly(5L, 3L);
        assertThat(world.status().lag()).isEqualTo(3);
        assertThat(world.status().count(GroupCounter.PURGED)).isEqualTo(3);
        restart();
        publish(1, "gone");

        List<String> left =
                List.of("stays:0", "stays:1", "stays:2", "stays:3", "stays:4", "gone:5");
        assertThat(world.read(StreamWorld.STREAM, 0)).map(StreamWorld::payload).isEqualTo(left);
        assertThat(world.stateAt(0)).isEqualTo(State.DROPPED);
        assertThat(world.move(SeekRequest.replay(Position.EARLIEST)).replayed()).isEqualTo(2);
        StreamClient worker = world.worker("b");
        world.pass(1_000);
        assertThat(worker.payloads()).containsExactlyInAnyOrderElementsOf(left);
    }

    @ParameterizedTest
    @EnumSource
    void freesWhatAFailingJobHeldUpWithoutWaitingForItsDelay(GroupType type) {
        declare(
                type,
                UNTIL_ACKNOWLEDGED,
                PATIENT.with(GroupOption.RETRY_DELAY, 60_000L)
                        .with(GroupOption.MAX_RETRY_DELAY, 60_000L));
        StreamClient worker = rejecting(job -> job.key().equals("bad") && job.sequence() < 3);
        publish(3, "bad", "good");

        assertThat(purge("bad").jobs()).isEqualTo(3);
        worker.seen.clear();
        publish(1, "bad");
        world.pass(2_000);

        assertThat(worker.payloads())
                .filteredOn(job -> job.startsWith("bad"))
                .containsExactly("bad:3");
        assertThat(world.status().lag()).isZero();
        assertThat(world.status().failing().count()).isZero();
        assertThat(world.streamStatus().messages()).isZero();
    }

    @Test
    void aRunningJobThatFailsIsNeitherRetriedNorGivenUp() {
        declare(GroupType.KEY_SHARED, UNTIL_ACKNOWLEDGED, StreamWorld.policy(0, 1));
        StreamClient worker = world.worker("a", 32);
        publish(2, "k");

        assertThat(purge("k").jobs()).isEqualTo(2);
        worker.work(_ -> Answer.REJECT);
        world.pass(3_000);

        assertThat(worker.payloads()).containsExactly("k:0");
        assertThat(world.deadLetters()).isEmpty();
        assertThat(world.status().lag()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100_000})
    void findsParkedJobsThatTheLogNoLongerHas(int residentKeys) {
        world.limitParking(new Limits(5, 2 << 20, residentKeys, 1_000_000));
        declare(GroupType.KEY_SHARED, UNTIL_ACKNOWLEDGED, PATIENT);
        rejecting(job -> job.key().startsWith("bad"));
        publish(3, "bad", "bad-too");
        publish(200, "good");
        world.pass(4_000);
        assertThat(world.streamStatus().messages()).isZero();

        assertThat(purge("bad"))
                .extracting(PurgeReply::records, PurgeReply::jobs)
                .containsExactly(3L, 3L);
        restart();
        StreamClient worker = world.worker("b");
        world.pass(5_000);

        assertThat(worker.payloads()).containsExactly("bad-too:0", "bad-too:1", "bad-too:2");
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void retentionDoesNotCountThemAsLostAndFreesTheirMarks() {
        assumeFalse(world instanceof StreamCluster, "its logs are not at hand");
        declare(GroupType.SHARED, new Retention(60_000, 0, 0, false), PATIENT);
        publish(1, "stays");
        publish(17_000, "gone");
        purge("gone");

        world.pass(63_000);

        assertThat(world.status().count(GroupCounter.REMOVED)).isOne();
        assertThat(
                        world.logs.values().stream()
                                .flatMap(log -> log.rows(RowTable.PURGED.all()).stream()))
                .hasSize(1);
    }

    @Test
    void takesTheDeadLettersOfThatKeyAndStreamOnly() {
        giveUp();

        LetterOrigin[] others = {
            LetterOrigin.named("another"),
            new LetterOrigin(StreamWorld.STREAM, 0, 1),
            new LetterOrigin(StreamWorld.STREAM, Long.MAX_VALUE - 1, Long.MAX_VALUE)
        };
        assertThat(world.purge(LETTERS, 0, "gone", others).records()).isZero();
        LetterOrigin own = LetterOrigin.named(StreamWorld.STREAM);
        assertThat(world.purge(LETTERS, 0, "gone", own).records()).isEqualTo(2);
        restart();

        assertThat(letters(DeadLetterRequest.Action.LIST, 9).listed())
                .map(StreamWorld::payload)
                .containsExactly("stays:0", "stays:1");
        assertThat(world.deadLetters())
                .map(StreamWorld::payload)
                .containsExactly("stays:0", "stays:1");
    }

    @Test
    void aDryRunCountsTheJobsOfEachGroupAndDropsNone() {
        declare(GroupType.SHARED, Retention.FOREVER, PATIENT);
        publish(3, "gone", "stays");
        PurgeRequest request = new PurgeRequest("gone", List.of(), 0, Long.MAX_VALUE, null, true);

        PurgeReply reply =
                world.call(
                        then -> world.node.streams().purge(StreamWorld.STREAM, 0, request, then));

        assertThat(reply.jobsByGroup())
                .containsExactly(Map.entry(StreamWorld.group().toString(), 3L));
        assertThat(world.status().lag()).isEqualTo(6);
        assertThat(purge("gone")).isEqualTo(reply);
    }

    @Test
    void aDiscardedLetterCannotBeRead() {
        giveUp();

        assertThat(letters(DeadLetterRequest.Action.DISCARD, 3).decided()).hasSize(3);
        assertThat(world.deadLetters()).hasSize(1);
        restart();

        assertThat(world.deadLetters()).hasSize(1);
    }

    @Test
    void aLetterThatAnEarlierReleaseDiscardedBecomesUnreadableToo() {
        assumeFalse(world instanceof StreamCluster, "its logs are not at hand");
        giveUp();
        letters(DeadLetterRequest.Action.DISCARD, 3);
        // Such a release has stored the decision, and no mark.
        for (MemoryLog log : world.logs.values()) {
            log.rows(RowTable.PURGED.all())
                    .forEach(row -> log.change(new Log.RowChange.Delete(row.key())));
        }
        world.crash();
        world.pass(1_500);
        letters(DeadLetterRequest.Action.COUNT, 0);

        assertThat(world.deadLetters()).hasSize(1);
    }

    private void giveUp() {
        declare(GroupType.KEY_SHARED, UNTIL_ACKNOWLEDGED, StreamWorld.policy(0, 1));
        rejecting(_ -> true);
        publish(2, "gone", "stays");
        assertThat(letters(DeadLetterRequest.Action.COUNT, 0).count(StreamWorld.GROUP))
                .isEqualTo(4);
    }

    private DeadLetterReply letters(DeadLetterRequest.Action action, int limit) {
        DeadLetterRequest request =
                new DeadLetterRequest(action, StreamWorld.GROUP, List.of(), 0, limit);
        return world.call(then -> world.node.streams().deadLetters(LETTERS, 0, request, then));
    }
}
