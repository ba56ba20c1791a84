package io.rotamq.core.stream;

import static io.rotamq.core.stream.StreamWorld.STREAM;
import static io.rotamq.core.stream.StreamWorld.keys;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.durablegroup.JobSnapshot;
import io.rotamq.core.durablegroup.JobSnapshot.State;
import io.rotamq.core.durablegroup.parking.ParkingPolicy;
import io.rotamq.core.job.request.JobFilter;
import io.rotamq.core.job.request.JobReply;
import io.rotamq.core.job.request.JobRequest;
import io.rotamq.core.job.request.JobRequest.Action;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Listing, retrying and skipping jobs, standalone and at a leader on another node. */
class JobOperationsTest {
    private static final long HOUR = 3_600_000;
    private static final JobFilter FAILING = new JobFilter(State.FAILING, null, List.of());
    private static final GroupOptions PATIENT =
            StreamWorld.policy(0, 0)
                    .with(new RetryPolicy(0, 0, HOUR, TopicName.of("dead/orders")))
                    .with(GroupOption.RETRY_DELAY, HOUR);

    static Stream<StreamWorld> worlds() {
        return Stream.of(new StreamWorld(), new StreamCluster());
    }

    @ParameterizedTest
    @MethodSource("worlds")
    void aSkipIsCommittedWhenItIsConfirmed(StreamWorld world) throws StreamException {
        world.declare(GroupType.KEY_SHARED, 1, PATIENT);
        world.worker("a", 10).work(_ -> Answer.REJECT);
        world.publish(2, "k");
        world.pass(1_000);
        List<JobReply> replies = new ArrayList<>();
        Random random = new Random(1);

        world.node
                .streams()
                .jobs(
                        STREAM,
                        0,
                        request(world, Action.SKIP, JobFilter.ALL, List.of(0L), 0, 0),
                        Callback.of(replies::add, _ -> {}));
        for (int i = 0; i < 100_000 && replies.isEmpty(); i++) {
            world.step(random, "");
        }
        world.crash();

        assertThat(replies).singleElement().extracting(JobReply::decided).isEqualTo(List.of(0L));
        assertThat(world.deadLetters()).map(StreamWorld::payload).containsExactly("k:0");
        assertThat(list(world, JobFilter.ALL, 10)).map(JobSnapshot::offset).containsExactly(1L);
    }

    @Test
    void everyNodeSeesTheFailingJobsOfANewLeaderAndCanRetryThem() {
        StreamCluster world = new StreamCluster();
        world.declare(GroupType.KEY_SHARED, 1, PATIENT);
        StreamClient worker = world.at("n2").worker("a", 10).work(_ -> Answer.REJECT);
        world.publish(2, "k", "l");
        world.pass(61_000);
        world.electEverywhere("n3");
        world.pass(2_000);

        for (String node : StreamCluster.NAMES) {
            GroupStatus.Failing failing = world.at(node).status().failing();
            assertThat(failing.count()).isEqualTo(2);
            assertThat(failing.oldestAge()).isGreaterThan(61_000);
            assertThat(failing.lastError()).isEqualTo("rejected");
            assertThat(list(world, FAILING, 1))
                    .hasSize(2)
                    .allSatisfy(job ->
                            assertThat(job.history().attempts().getFirst().worker())
                                    .isEqualTo("a"));
        }
        worker.work();
        assertThat(decide(world.at("n1"), Action.RETRY, 0, 2)).containsExactly(0L);
        world.pass(500);

        assertThat(worker.payloads()).containsExactly("k:0", "l:0", "k:0", "k:1");
    }

    @Test
    void parkedJobsAreListedFoundRetriedAndSkippedAfterTheLogHasLostThem() {
        StreamWorld world = new StreamWorld();
        world.limitParking(new ParkingPolicy.Limits(20, 2 << 20, 100_000, 1_000_000));
        world.declare(
                StreamWorld.stream(
                        1,
                        new Retention(0, 0, 0, true),
                        StreamWorld.group("billing", GroupType.KEY_SHARED, PATIENT)));
        StreamClient worker =
                world.worker("a", 10)
                        .work(seen -> seen.key().startsWith("bad") ? Answer.REJECT : Answer.ACK);
        world.publish(2, "bad1", "bad2");
        world.publish(10, keys(20));
        world.pass(5_000);
        assertThat(world.streamStatus().partitions().getFirst().start()).isGreaterThan(4);

        List<JobSnapshot> jobs = list(world, JobFilter.ALL, 3);
        assertThat(jobs)
                .map(JobSnapshot::state)
                .containsExactly(State.FAILING, State.FAILING, State.WAITING, State.WAITING);
        assertThat(jobs).allMatch(JobSnapshot::parked);
        assertThat(world.status().failing().parked()).isEqualTo(4);
        assertThat(list(world, new JobFilter(null, "bad2", List.of()), 1))
                .map(JobSnapshot::offset)
                .containsExactly(1L, 3L);
        JobFilter third = new JobFilter(null, null, List.of(jobs.get(2).id()));
        assertThat(ask(world, request(world, Action.SHOW, third, List.of(), 0, 1)).jobs())
                .map(job -> StreamWorld.payload(job.record()))
                .containsExactly("bad1:1");

        worker.seen.clear();
        worker.work();
        assertThat(decide(world, Action.SKIP, 0, 2)).containsExactly(0L);
        assertThat(decide(world, Action.RETRY, 1)).containsExactly(1L);
        world.pass(1_000);
        assertThat(worker.payloads()).containsExactlyInAnyOrder("bad1:1", "bad2:0", "bad2:1");
        assertThat(world.deadLetters()).map(StreamWorld::payload).containsExactly("bad1:0");
        assertThat(list(world, JobFilter.ALL, 10)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(GroupType.class)
    void aJobIsSkippedBetweenTwoAttemptsButNotDuringOne(GroupType type) {
        StreamWorld world = new StreamWorld();
        world.declare(type, 1, StreamWorld.policy(0, 0));
        StreamClient worker = world.worker("a", 1);
        world.publish(1, "k");
        worker.answer(worker.seen.getLast(), false);
        world.pass(150);
        assertThat(list(world, new JobFilter(State.RUNNING, null, List.of()), 1))
                .map(JobSnapshot::state)
                .containsExactly(State.FAILING);
        assertThat(decide(world, Action.SKIP, 0)).isEmpty();

        worker.answer(worker.seen.getLast(), false);
        assertThat(decide(world, Action.SKIP, 0)).containsExactly(0L);
        world.pass(3_000);

        assertThat(worker.seen).hasSize(2);
        assertThat(world.deadLetters()).hasSize(1);
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void aSeekDuringASkipIsReportedAndItsPositionIsKept() throws StreamException {
        StreamWorld world = new StreamWorld();
        world.declare(GroupType.KEY_SHARED, 1, PATIENT);
        StreamClient worker = world.worker("a", 10).work(_ -> Answer.REJECT);
        world.publish(1, "k");
        worker.kill();
        List<StreamException> refusals = new ArrayList<>();

        world.node
                .streams()
                .jobs(
                        STREAM,
                        0,
                        request(world, Action.SKIP, JobFilter.ALL, List.of(0L), 0, 0),
                        Callback.of(_ -> {}, refusals::add));
        world.seek(Position.EARLIEST);
        world.crash();

        assertThat(refusals)
                .singleElement()
                .extracting(StreamException::getMessage)
                .asString()
                .contains("list its jobs again");
        assertThat(list(world, JobFilter.ALL, 10))
                .map(JobSnapshot::state)
                .containsExactly(State.WAITING);
    }

    @Test
    void aSearchOfALongBacklogTakesTurns() {
        StreamWorld world = new StreamWorld();
        world.declare(GroupType.KEY_SHARED, 1, PATIENT);
        world.publish(40_000, "k");
        world.publish(1, "last");
        JobFilter last = new JobFilter(null, "last", List.of());

        JobReply first = ask(world, request(world, Action.LIST, last, List.of(), 0, 10));

        assertThat(first.jobs()).isEmpty();
        assertThat(first.next()).isBetween(1L, 39_999L);
        assertThat(list(world, last, 10)).map(JobSnapshot::offset).containsExactly(40_000L);
    }

    private static List<JobSnapshot> list(StreamWorld world, JobFilter filter, int page) {
        List<JobSnapshot> all = new ArrayList<>();
        for (long from = 0; from >= 0; ) {
            JobReply reply = ask(world, request(world, Action.LIST, filter, List.of(), from, page));
            assertThat(reply.jobs()).hasSizeLessThanOrEqualTo(page);
            all.addAll(reply.jobs());
            from = reply.next();
        }
        return all;
    }

    private static List<Long> decide(StreamWorld world, Action action, long... offsets) {
        return ask(
                        world,
                        request(
                                world,
                                action,
                                JobFilter.ALL,
                                Arrays.stream(offsets).boxed().toList(),
                                0,
                                0))
                .decided();
    }

    private static JobRequest request(
            StreamWorld world,
            Action action,
            JobFilter filter,
            List<Long> offsets,
            long from,
            int limit) {
        long groupId =
                world.node.streams().catalog().find(STREAM).orElseThrow().groups().getFirst().id();
        return new JobRequest(action, groupId, filter, offsets, from, limit);
    }

    private static JobReply ask(StreamWorld world, JobRequest request) {
        return world.call(then -> world.node.streams().jobs(STREAM, 0, request, then));
    }
}
