package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.job.outcome.JobOutcome;
import io.rotamq.core.job.outcome.JobOutcome.State;
import io.rotamq.core.job.request.JobRequest.Action;
import io.rotamq.core.job.retry.FailedAttempt;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.KeyAffinity;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.mqtt.UserProperties;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Outcomes and progress. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class OutcomeTest extends OutcomeRig {
    OutcomeTest(boolean cluster) {
        super(cluster);
    }

    @ParameterizedTest
    @EnumSource
    void aKeptJobHasItsWorkerDurationAttemptsErrorsAndResult(GroupType type) {
        declare(type, KEEPING);
        LeaseClient worker = worker("gpu-3", 1);
        world.publish(1, "k");
        for (int i = 0; i < 2; i++) {
            worker.end("k:0", "retry 1ms");
            pass(1_000);
        }
        pass(40_000);
        worker.end("k:0", "done\n{\"defect\":\n\"é\"}");
        long ended = world.wall();
        JobOutcome answered = outcome(0);
        restart();

        assertThat(outcome(0)).isEqualTo(answered);
        assertThat(answered.state()).isEqualTo(State.DONE);
        JobOutcome.Ending ending = answered.ending();
        assertThat(ending.time()).isEqualTo(ended);
        assertThat(ending.worker()).isEqualTo("gpu-3");
        assertThat(ending.duration()).isBetween(40_000L, 41_000L);
        assertThat(ending.attempts()).isEqualTo(3);
        assertThat(ending.errors()).map(FailedAttempt::number).containsExactly(1, 2);
        assertThat(ending.result()).isEqualTo("{\"defect\":\n\"é\"}");
    }

    @Test
    void theJobsThatNeverRanAreNotDoneAlthoughALaterOneOutlastsItsLeader() {
        declare(GroupType.KEY_SHARED, KEEPING);
        LeaseClient worker = worker("a", 1);
        world.publish(1, "k");
        world.connect("device", 1, 0).publish("orders/k", world.next("k"), 1, 1);
        world.settle();
        world.publish(1, "k");
        pass(2_000);
        worker.finishAll();
        assertThat(worker.runningPayloads()).containsExactly("k:2");
        restart();
        worker.finishAll();

        assertThat(LongStream.range(0, 3).mapToObj(offset -> outcome(offset).state()))
                .containsExactly(State.DONE, State.EXPIRED, State.DONE);
    }

    @Test
    void anOutcomeThatIsLostWithItsLeaderAndItsWorkerIsUnknown() {
        declare(GroupType.KEY_SHARED, KEEPING.with(GroupOption.AFFINITY, KeyAffinity.NONE));
        LeaseClient dead = worker("a", 1);
        world.publish(2, "k");
        LeaseClient other = worker("b", 1);
        dead.leaving = true;
        pass(500);
        dead.end("k:0", "done\nlost");
        assertThat(other.runningPayloads()).containsExactly("k:1");
        workers.remove(dead);
        restart();
        pass(20_000);

        // In a cluster, the worker's node repeats the result.
        assertThat(outcome(0).state())
                .isEqualTo(world instanceof StreamCluster ? State.DONE : State.UNKNOWN);
        assertThat(other.payloads()).containsExactly("k:1");
    }

    @Test
    void aJobThatOutlastsItsLeaderHasItsWholeDurationAndItsRepeatedResult() {
        declare(GroupType.KEY_SHARED, KEEPING);
        LeaseClient worker = worker("a", 2);
        world.publish(1, "long", "short");
        pass(30_000);
        worker.end("short:0", "done\nunsaved");
        restart();
        worker.end("long:0", "done\nlate");

        assertThat(outcome(0).ending().duration()).isBetween(32_000L, 40_000L);
        assertThat(outcome(0).ending().result()).isEqualTo("late");
        assertThat(outcome(1).ending().result()).isEqualTo("unsaved");
        assertThat(worker.seen).hasSize(2);
    }

    @Test
    void eachOfManyJobsHasItsOwnResult() {
        declare(GroupType.KEY_SHARED, KEEPING);
        List<LeaseClient> pool = List.of(worker("a", 30), worker("b", 30));
        world.publish(60, StreamWorld.keys(40));
        String padding = "x".repeat(20_000);
        for (int i = 0; i < 1_000 && world.status().lag() > 0; i++) {
            for (LeaseClient worker : pool) {
                worker.runningPayloads()
                        .reversed()
                        .forEach(each ->
                                worker.end(
                                        each,
                                        "done\n" + each + (each.endsWith("7") ? padding : "")));
            }
            pass(50);
        }
        pass(1_000);
        restart();

        for (LeaseClient worker : pool) {
            for (Seen job : worker.seen.stream().filter(each -> each.offset() % 7 == 0).toList()) {
                JobOutcome.Ending ending = outcome(job.offset()).ending();
                assertThat(ending.result())
                        .isEqualTo(job.payload() + (job.payload().endsWith("7") ? padding : ""));
                assertThat(ending.worker()).isEqualTo(worker == pool.getFirst() ? "a" : "b");
            }
        }
        assertThat(pool.getFirst().seen.size() + pool.getLast().seen.size()).isEqualTo(2_400);
    }

    @Test
    void resultsThatExceedOneWriteAreAllSaved() {
        declare(GroupType.SHARED, KEEPING);
        LeaseClient worker = worker("a", 60);
        world.publish(120, "k");
        String result = "x".repeat(JobOutcome.MAX_RESULT_BYTES);
        for (int round = 0; round < 4; round++) {
            List<Seen> jobs = List.copyOf(worker.running.values());
            worker.running.clear();
            jobs.forEach(job ->
                    worker.connection.publish(LeaseClient.name(job), "done\n" + result, 0, -1));
            pass(500);
        }
        restart();

        assertThat(worker.seen).hasSize(120);
        assertThat(IntStream.range(0, 120))
                .allMatch(each -> outcome(each).ending().result().equals(result));
    }

    @Test
    void anOversizedResultFailsItsAttemptAlone() {
        declare(GroupType.KEY_SHARED, KEEPING);
        LeaseClient worker = worker("a", 2);
        world.publish(1, "k", "m");
        worker.end("k:0", "done\n" + "x".repeat(JobOutcome.MAX_RESULT_BYTES + 1));
        worker.end("m:0", "done");

        assertThat(ask(Action.FIND, 0).getFirst().history().lastError())
                .isEqualTo("the result has 65537 bytes, and the limit is 65536");
        assertThat(outcome(1).state()).isEqualTo(State.DONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noJobIsDoneThatNoWorkerHasFinished(boolean keep) {
        declare(GroupType.KEY_SHARED, keep ? KEEPING : FORGETTING);
        world.publish(1, "done", "dead", "cancelled");
        world.publisher.publish("orders/expired", "expired:0", 1, 1);
        world.publish(1, "last");
        ask(Action.CANCEL, 2);
        pass(2_000);
        LeaseClient worker = worker("a", 8);
        worker.end("dead:0", "dead no such shop");
        worker.finishAll();
        pass(180_000);
        restart();

        assertThat(IntStream.range(0, 5).mapToObj(this::outcome))
                .allMatch(each -> (each.ending() != null) == keep)
                .map(JobOutcome::state)
                .containsExactly(
                        State.DONE, State.DEAD, State.CANCELLED, State.EXPIRED, State.DONE);
        assertThat(world.streamStatus().messages()).isEqualTo(keep ? 5 : 0);
    }

    @Test
    void theJobsThatALimitHasRemovedAreDropped() {
        world.declare(
                StreamWorld.stream(
                        1,
                        new Retention(5_000, 0, 0, false),
                        StreamWorld.group("billing", GroupType.KEY_SHARED, FORGETTING)));
        LeaseClient worker = worker("a", 1);
        world.publish(1_500, "k");
        worker.end("k:0", "done");
        pass(10_000);
        worker.end("k:1", "done");

        assertThat(LongStream.of(0, 1, 2, 1_023, 1_024, 1_499).mapToObj(this::outcome))
                .map(JobOutcome::state)
                .containsExactly(
                        State.DONE,
                        State.DONE,
                        State.DROPPED,
                        State.DROPPED,
                        State.DROPPED,
                        State.DROPPED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplayReplacesOutcomesAndMarksItsJobs(boolean keep) {
        world.declare(GroupType.KEY_SHARED, 1, keep ? KEEPING : FORGETTING);
        LeaseClient worker = worker("a", 1);
        world.publish(2, "k");
        worker.end("k:0", "done\nfirst");
        pass(500);
        worker.end("k:1", "dead");
        pass(500);
        world.move(new SeekRequest(Position.EARLIEST, true, false));
        world.publish(1, "k");
        pass(2_000);
        worker.end("k:0", "retry 1ms");
        restart();
        for (int i = 0; i < 3; i++) {
            worker.finishAll();
            pass(500);
        }
        world.seek(Position.EARLIEST);
        pass(2_000);

        assertThat(worker.payloads())
                .containsExactly("k:0", "k:1", "k:0", "k:0", "k:1", "k:2", "k:0");
        List<List<String>> marks =
                worker.seen.stream().map(each -> property(each, "rotamq-replay")).toList();
        assertThat(marks.getFirst()).isEqualTo(marks.get(5)).isEmpty();
        assertThat(marks.get(2)).hasSize(1).isEqualTo(marks.get(3)).isNotEqualTo(marks.get(6));
        assertThat(marks.get(6)).hasSize(1);
        for (int i = 0; i < 2; i++) {
            worker.finishAll();
            pass(500);
        }
        assertThat(outcome(1).state()).isEqualTo(State.DONE);
        if (keep) {
            assertThat(outcome(0).ending().result()).isEmpty();
            assertThat(outcome(0).ending().errors()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void progressIsShownAndGivenToTheNextAttemptAfterItsWorkerAndItsLeaderHaveDied(GroupType type) {
        declare(type, FORGETTING);
        LeaseClient first = worker("a", 1);
        world.publish(1, "k");
        first.progress("k:0", "{\"frame\": 1}");
        first.progress("k:0", "{\"frame\": 7, \"note\": \"\u0085\"}");
        pass(1_000);
        String stored = "{\"frame\": 7, \"note\": \"\\u0085\"}";
        assertThat(details(0).progress()).isEqualTo(stored);
        first.cut();
        workers.clear();
        restart();
        LeaseClient second = worker("b", 1);
        pass(17_000);

        assertThat(property(first.seen.getFirst(), "rotamq-last-progress")).isEmpty();
        assertThat(property(second.seen.getFirst(), "rotamq-last-progress"))
                .containsExactly(stored);
        second.finishAll();
        assertThat(details(0).progress()).isNull();
    }

    @Test
    void eachOfManyFailingJobsGetsTheProgressThatCameWithItsFailure() {
        declare(GroupType.KEY_SHARED, FORGETTING);
        LeaseClient worker = worker("a", 20);
        world.publish(1, StreamWorld.keys(200));
        while (!worker.running.isEmpty()) {
            Seen job = worker.running.remove(worker.running.keySet().iterator().next());
            worker.connection.publish(
                    LeaseClient.name(job),
                    "retry 10s",
                    0,
                    -1,
                    false,
                    UserProperties.append(new byte[0], "rotamq-last-progress", "" + job.offset()));
            world.settle();
        }
        for (int i = 0; i < 60; i++) {
            pass(500);
            worker.finishAll();
        }

        assertThat(worker.seen.stream().filter(each -> each.attempt() == 2))
                .hasSize(200)
                .allMatch(each -> each.number("rotamq-last-progress") == each.offset());
    }

    @Test
    void oversizedProgressIsIgnoredAndCostsNoLease() {
        declare(GroupType.KEY_SHARED, FORGETTING);
        LeaseClient worker = worker("a", 2);
        world.publish(1, "k", "m");
        worker.progress("m:0", "1");
        worker.progress("k:0", "1".repeat(4_097));
        pass(20_000);

        assertThat(details(0).progress()).isNull();
        assertThat(details(1).progress()).isEqualTo("1");
        assertThat(worker.stopping).isEmpty();
    }
}
