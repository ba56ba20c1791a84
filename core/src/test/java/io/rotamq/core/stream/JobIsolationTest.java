package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.durablegroup.JobSnapshot;
import io.rotamq.core.durablegroup.parking.ParkingPolicy.Limits;
import io.rotamq.core.job.request.JobFilter;
import io.rotamq.core.job.request.JobReply;
import io.rotamq.core.job.request.JobRequest;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.port.MemoryLog.ColdTier;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A failing job holds up no other key, and can be skipped, on a full disk and in the cold tier. */
class JobIsolationTest {
    private static final Retention UNTIL_ACKNOWLEDGED = new Retention(0, 0, 0, true);
    private static final GroupOptions PATIENT =
            StreamWorld.policy(0, 0).with(GroupOption.RETRY_DELAY, 2_000L);

    /** Its cache holds only the latest read. */
    private final StreamWorld world = new StreamWorld(2, 1);

    private final List<String> done = new ArrayList<>();
    private boolean fixed;

    @Test
    void aFullDiskReleasesTheFinishedJobsBehindAFailingOneHoweverFew() {
        declare(GroupType.KEY_SHARED, UNTIL_ACKNOWLEDGED, PATIENT);
        world.publish(1, "bad", "good", "bad", "bad", "good");
        world.pass(3_000);
        assertThat(retained()).isEqualTo(5);

        fillDisk();
        world.pass(3_000);
        assertThat(retained()).isZero();

        fixed = true;
        world.pass(3_000);
        assertThat(done).containsExactly("good:0", "good:1", "bad:0", "bad:1", "bad:2");
    }

    @Test
    void parkingOnAFullDiskStopsIfItFreesNothing() {
        declare(GroupType.KEY_SHARED, Retention.FOREVER, PATIENT);
        world.publish(1, "bad1", "good");
        fillDisk();
        world.pass(1_000);
        assertThat(world.status().failing().parked()).isOne();

        world.store.setFreeBytes(1_000);
        log().space(Log.Space.SHORT);
        world.publish(1, "bad2", "good");
        fillDisk();
        world.pass(3_000);

        assertThat(world.status().failing().parked()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"KEY_SHARED", "FAILOVER"})
    void aJobIsSkippedToItsDeadLetterTopicOnAFullDisk(GroupType type) {
        declare(type, UNTIL_ACKNOWLEDGED, PATIENT);
        world.publish(1, "bad");
        fillDisk();

        assertThat(ask(JobRequest.Action.SKIP).decided()).containsExactly(0L);
        assertThat(world.deadLetters()).map(StreamWorld::payload).containsExactly("bad:0");
    }

    @Test
    void aJobDiesOnAFullDiskAlthoughTheDefaultStreamDoesNotExistYet() {
        world.node.deadLetterStore().enable(1 << 20);
        declare(
                GroupType.KEY_SHARED,
                UNTIL_ACKNOWLEDGED,
                PATIENT.with(new RetryPolicy(0, 2, 2_000, null)));
        world.publish(1, "bad");
        fillDisk();
        world.pass(3_000);

        assertThat(world.read(DefaultDeadLetters.NAME, 0))
                .map(StreamWorld::payload)
                .containsExactly("bad:0");
        assertThat(world.status().lag()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "KEY_SHARED,FAILS,100",
        "KEY_SHARED,HANGS,100",
        "KEY_SHARED,FAILS,0",
        "SHARED,FAILS,100",
        "SHARED,HANGS,100"
    })
    void localJobsRunWhileAFailingJobCannotBeRead(
            GroupType type, ColdTier outage, int residentKeys) {
        world.limitParking(new Limits(10_000, 2 << 20, residentKeys, 1_000_000));
        declare(type, Retention.FOREVER, PATIENT);
        world.publish(2, "bad");
        world.publish(300, "earlier");
        log().offload();
        log().setColdTier(outage);
        world.pass(5_000);
        done.clear();

        world.publish(10, StreamWorld.keys(100));
        assertThat(done).hasSize(1_000);

        done.clear();
        fixed = true;
        log().setColdTier(ColdTier.ANSWERS);
        world.pass(6_000);
        assertThat(done).containsExactlyInAnyOrder("bad:0", "bad:1");
        assertThat(type == GroupType.SHARED || done.getFirst().equals("bad:0")).isTrue();
    }

    @Test
    void anOffloadedFailingJobIsSeenAndSkippedAfterARestartWithoutTheColdTier() {
        declare(GroupType.KEY_SHARED, Retention.FOREVER, PATIENT);
        world.publish(2, "bad");
        world.publish(300, "earlier");
        log().offload();
        world.publish(1, "local");
        world.pass(2_000);
        log().setColdTier(ColdTier.FAILS);
        world.crash();
        worker();
        done.clear();
        world.publish(1, "good");

        assertThat(done).containsExactly("good:0");
        assertThat(ask(JobRequest.Action.LIST).jobs())
                .map(JobSnapshot::offset)
                .containsExactly(0L, 1L);
        assertThat(ask(JobRequest.Action.SKIP).decided()).containsExactly(0L);
    }

    private void declare(GroupType type, Retention retention, GroupOptions options) {
        world.declare(
                StreamWorld.stream(1, retention, StreamWorld.group("billing", type, options)));
        worker();
    }

    private void worker() {
        world.worker("worker", 32)
                .work(job -> {
                    if (!fixed && job.key().startsWith("bad")) {
                        return Answer.REJECT;
                    }
                    done.add(job.payload());
                    return Answer.ACK;
                });
    }

    private void fillDisk() {
        world.store.setFreeBytes(0);
        world.logs.values().forEach(log -> log.space(Log.Space.NEARLY_FULL));
    }

    private MemoryLog log() {
        return world.logs.get(world.streamStatus().definition().logName(0));
    }

    private long retained() {
        return world.streamStatus().messages();
    }

    /** Lists all jobs, or decides the first. */
    private JobReply ask(JobRequest.Action action) {
        long group = world.status().definition().id();
        JobRequest request = new JobRequest(action, group, JobFilter.ALL, List.of(0L), 0, 10);
        return world.call(then -> world.node.streams().jobs(StreamWorld.STREAM, 0, request, then));
    }
}
