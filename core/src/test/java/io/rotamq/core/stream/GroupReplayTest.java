package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.durablegroup.JobSnapshot.State;
import io.rotamq.core.durablegroup.parking.ParkingPolicy.Limits;
import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.durablegroup.seek.SeekResult;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay only goes back, and a seek accounts for the jobs that it passes. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class GroupReplayTest {
    private static final GroupOptions KEEPING =
            StreamWorld.policy(0, 0).with(GroupOption.KEEP, 3_600_000L);

    private final StreamWorld world;

    GroupReplayTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    private void declare(GroupType type, int partitions, GroupOptions options) {
        world.declare(
                StreamWorld.stream(
                        partitions,
                        new Retention(0, 0, 0, true),
                        StreamWorld.group("billing", type, options)));
    }

    private void publish(int rounds, String... keys) {
        world.publish(rounds, keys);
        world.pass(500);
    }

    private Position now() {
        return new Position.Time(world.wall());
    }

    @ParameterizedTest
    @EnumSource
    void runsTheFinishedJobsSinceThatTimeAgainInOrder(GroupType type) {
        declare(type, 3, KEEPING);
        StreamClient worker = world.worker("a");
        publish(2, StreamWorld.keys(6));
        Position since = now();
        publish(3, StreamWorld.keys(6));
        worker.seen.clear();

        assertThat(world.move(SeekRequest.replay(since)))
                .isEqualTo(new SeekResult(0, 18, false, 0));
        world.pass(1_000);

        assertThat(worker.seen).hasSize(18);
        assertThat(worker.payloads()).containsSubsequence("k1:2", "k1:3", "k1:4");
    }

    @Test
    void passesOverNoOlderJobThatIsWaiting() {
        declare(GroupType.KEY_SHARED, 1, KEEPING);
        publish(50, "k");

        assertThat(world.move(SeekRequest.replay(now()))).isEqualTo(SeekResult.NONE);

        assertThat(world.status().lag()).isEqualTo(50);
    }

    @Test
    void failingJobsKeepTheirAttemptsAndDelaysAlsoWhenTheyAreParked() {
        world.limitParking(new Limits(5, 2 << 20, 100_000, 1_000_000));
        declare(
                GroupType.KEY_SHARED,
                1,
                KEEPING.with(GroupOption.RETRY_DELAY, 20_000L)
                        .with(GroupOption.MAX_RETRY_DELAY, 20_000L));
        StreamClient worker =
                world.worker("a", 32)
                        .work(job ->
                                job.key().startsWith("bad") && job.attempt() == 1
                                        ? Answer.REJECT
                                        : Answer.ACK);
        publish(1, "bad-before");
        Position since = now();
        publish(1, "bad-after");
        publish(100, "good");
        world.pass(2_000);
        assertThat(world.status().failing().parked()).isEqualTo(2);
        worker.seen.clear();

        assertThat(world.move(SeekRequest.replay(since)).replayed()).isEqualTo(100);
        world.pass(2_000);

        assertThat(worker.keys()).containsExactly("good");
        assertThat(world.status().failing().count()).isEqualTo(2);
        world.pass(20_000);
        assertThat(worker.seen.subList(100, worker.seen.size()))
                .extracting(Seen::attempt)
                .containsExactly(2, 2);
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void aKeyWaitsForItsRunningJobWhileTheOthersGoOn() {
        declare(GroupType.KEY_SHARED, 1, KEEPING);
        StreamClient worker =
                world.worker("a", 32)
                        .work(job -> job.payload().equals("slow:1") ? Answer.NONE : Answer.ACK);
        publish(2, "slow", "quick");
        worker.seen.clear();

        world.move(SeekRequest.replay(Position.EARLIEST));
        world.pass(1_000);
        assertThat(worker.payloads()).containsExactly("quick:0", "quick:1");

        worker.work();
        world.pass(1_000);
        assertThat(worker.payloads()).endsWith("slow:0", "slow:1");
    }

    @Test
    void saysHowFarTheStreamReachesBack() {
        declare(GroupType.SHARED, 1, KEEPING.with(GroupOption.KEEP, 5_000L));
        world.worker("a");
        Position since = now();
        publish(3, "k");
        world.pass(7_000);
        publish(2, "k");

        assertThat(world.move(SeekRequest.replay(since)))
                .isEqualTo(
                        new SeekResult(
                                0, 2, true, world.read(StreamWorld.STREAM, 0).getFirst().time()));
    }

    @Test
    void aDryRunCountsAndChangesNothing() {
        declare(GroupType.SHARED, 2, KEEPING);
        publish(5, StreamWorld.keys(4));

        assertThat(world.move(SeekRequest.seek(Position.LATEST).withDryRun(true)).dropped())
                .isEqualTo(20);

        assertThat(world.status().lag()).isEqualTo(20);
        assertThat(world.status().count(GroupCounter.PURGED)).isZero();
    }

    @Test
    void aSeekCountsTheUnfinishedJobsThatItPassesAndDoesNotCallThemDone() {
        declare(GroupType.KEY_SHARED, 1, KEEPING);
        StreamClient worker =
                world.worker("a", 32)
                        .work(job -> job.key().equals("bad") ? Answer.REJECT : Answer.ACK);
        publish(2, "bad", "good");
        worker.kill();
        publish(2, "waiting");

        assertThat(world.move(SeekRequest.seek(now())).dropped()).isEqualTo(4);

        assertThat(world.status().count(GroupCounter.PURGED)).isEqualTo(4);
        assertThat(states(6))
                .containsExactly(
                        State.DROPPED,
                        State.FINISHED,
                        State.DROPPED,
                        State.FINISHED,
                        State.DROPPED,
                        State.DROPPED);

        world.move(SeekRequest.replay(new Position.Offset(5)));
        world.worker("b");
        world.pass(1_000);
        assertThat(states(6)).endsWith(State.DROPPED, State.FINISHED);
    }

    private List<State> states(int offsets) {
        return LongStream.range(0, offsets).mapToObj(world::stateAt).toList();
    }
}
