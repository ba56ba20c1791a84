package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.worker.PendingClaim;
import io.rotamq.mqtt.UserProperty;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases on one broker, which may crash. */
class StandaloneLeaseTest extends LeaseContract<StreamWorld> {
    private static final String LARGE_RESULT = "done\n" + "x".repeat(64 << 10);

    StandaloneLeaseTest() {
        super(new StreamWorld());
    }

    @ParameterizedTest
    @EnumSource
    void aJobGoesOnThroughTwoCrashes(GroupType type) {
        declare(type);
        LeaseClient worker = busyWorker();
        for (int i = 0; i < 2; i++) {
            worker.connection = null;
            world.crash();
            pass(5_000);
            worker.connect();
            pass(1_000);
        }
        assertFinishesBothOnce(worker);
    }

    @Test
    void theResultsThatACrashHasLostAreRepeatedAndTheJobsAreNot() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = worker("a", 2);
        world.publish(4, "k", "m");
        worker.finishAll();
        worker.finishAll();
        worker.connection = null;
        world.crash();
        LeaseClient other = worker("b", 2);
        assertThat(other.seen).isEmpty();
        other.leaving = true;
        pass(500);
        worker.connect();
        pass(500);
        worker.finishAll();
        worker.finishAll();
        assertThat(worker.payloads()).hasSize(8).doesNotHaveDuplicates();
        assertThat(world.status().lag()).isZero();
    }

    /** The further crashes come while the partition waits for the dead worker. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aClaimShowsThatTheEarlierJobsOfItsKeyAreFinished(int crashes) {
        declare(GroupType.KEY_SHARED);
        LeaseClient dead = busyWorker();
        LeaseClient other = worker("b", 1);
        dead.leaving = true;
        dead.beat();
        dead.finishAll();
        assertThat(other.payloads()).containsExactly("k:1");
        dead.connection = null;
        for (int i = 0; i < crashes; i++) {
            other.connection = null;
            world.crash();
            other.connect();
            other.finishAll();
            pass(2_000);
        }
        pass(20_000);
        assertThat(other.payloads()).containsExactly("k:1");
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void aLateResultAfterACrashDoesNotTakeTheJobFromItsNextWorker() {
        declare(GroupType.KEY_SHARED);
        LeaseClient late = busyWorker();
        LeaseClient next = worker("b", 1);
        late.cut();
        late.end("k:0", "done");
        pass(20_000);
        next.connection = null;
        world.crash();
        late.connect();
        pass(500);
        next.connect();
        pass(1_000);
        assertThat(next.runningPayloads()).containsExactly("k:0");
        assertThat(next.stopping).isEmpty();
    }

    @Test
    void noJobIsSentWhileManyLargeResultsAreUnsaved() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = worker("a", 1);
        world.publish(600, "k");
        pass(500);

        // No time passes, so the partition saves at most once.
        finishWithLargeResults(worker);
        assertThat(worker.seen).hasSizeBetween(256, 300);

        for (int saves = 0; saves < 3; saves++) {
            pass(500);
            finishWithLargeResults(worker);
        }
        assertThat(worker.payloads())
                .isEqualTo(IntStream.range(0, 600).mapToObj(job -> "k:" + job).toList());
    }

    @Test
    void largeResultsOutlastACrashAlthoughAnotherClientHasUsedItsQuota() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = worker("a", 1);
        world.publish(1, StreamWorld.keys(600));
        pass(500);
        finishWithLargeResults(worker);
        worker.connection = null;
        world.crash();
        world.connectProperties = List.of(new UserProperty("rotamq-lease", "0123456789abcdef"));
        StreamClient stranger = world.connect("stranger", 1, 0);
        for (int job = 0; job < 10_000 && stranger.refusals.isEmpty(); job++) {
            stranger.publish("$SYS/settle/0.%d.1.0.0.0".formatted(job), LARGE_RESULT, 1, -1);
            world.settle();
        }
        assertThat(stranger.refusals).isNotEmpty();

        worker.connect();
        for (int saves = 0; saves < 4; saves++) {
            pass(500);
            finishWithLargeResults(worker);
        }

        assertThat(worker.payloads()).hasSize(600).doesNotHaveDuplicates();
    }

    private static void finishWithLargeResults(LeaseClient worker) {
        while (!worker.running.isEmpty()) {
            worker.end(worker.runningPayloads().getFirst(), LARGE_RESULT);
        }
    }

    @Test
    void resultsWithoutAClaimHaveAQuotaThatLeavesRoomForOtherWorkers() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        int quota = (int) (PendingClaim.budget(memoryLimit()).limit() * 3 / 4 / (128 << 10));

        // The second gets as much as the first, whose connection has ended.
        for (int connections = 0; connections < 2; connections++) {
            world.connectProperties = List.of(new UserProperty("rotamq-lease", "0123456789abcdef"));
            StreamClient stranger = world.connect("stranger", 1, 0);
            for (int job = 0; job < quota + 10; job++) {
                stranger.publish("$SYS/settle/0.%d.1.0.0.0".formatted(job), LARGE_RESULT, 1, -1);
                world.settle();
            }
            assertThat(stranger.refusals)
                    .hasSizeBetween(10, 12)
                    .allMatch(each -> each.contains("no memory left"));
        }

        worker.cut();
        worker.end("k:0", LARGE_RESULT);
        worker.connect();
        pass(1_000);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1");
    }

    @Test
    void aClaimWithoutRoomIsNotReplacedByALaterHeartbeat() {
        declare(GroupType.KEY_SHARED);
        world.publish(1, "k");
        world.connectProperties = List.of(new UserProperty("rotamq-lease", "0123456789abcdef"));
        String claim =
                IntStream.range(0, 20_000)
                        .mapToObj("\nrunning $SYS/settle/0.%d.1.0.0.0"::formatted)
                        .collect(Collectors.joining("", "heartbeat 1", ""));
        long fitting = PendingClaim.budget(memoryLimit()).limit() / (20_000 * 192);
        StreamClient last = null;
        for (int connections = 0; connections <= fitting; connections++) {
            last = world.connect("stranger-" + connections, 1, 0);
            last.publish("$SYS/settle/heartbeat", claim, 1, -1);
            world.settle();
        }
        assertThat(last.refusals).singleElement().asString().contains("no memory left");

        last.subscribe(StreamWorld.GROUP, 1);
        world.settle();
        last.publish("$SYS/settle/heartbeat", "heartbeat 2", 1, -1);
        world.pass(31_000);

        assertThat(last.seen).isEmpty();
        assertThat(last.isClosed()).isTrue();
    }

    private long memoryLimit() {
        return world.settings(1).limits().memory();
    }

    @Test
    void aTokenThatIsTooShortIsRefused() {
        world.connectProperties = List.of(new UserProperty("rotamq-lease", "1"));
        assertThat(world.connect("a", 1, 0).connected).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "heartbeat", "heartbeat 1", "heartbeat -9", "heartbeat 99\nrunning a"})
    void aMalformedHeartbeatIsRefusedAndChangesNothing(String heartbeat) {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        StreamClient connection = Objects.requireNonNull(worker.connection);
        connection.publish("$SYS/settle/heartbeat", heartbeat, 1, -1);
        world.settle();
        assertThat(connection.refusals).singleElement().asString().contains("heartbeat N");
        assertFinishesBothOnce(worker);
    }

    @Test
    void aClaimOfJobsThatNeverExistedIsRefused() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        worker.cut();
        StreamClient.Seen job = worker.seen.getFirst();
        worker.running.put("$SYS/settle/zz.0.1.0.0.0", job);
        worker.running.put("$SYS/settle/0.zzzzzz.1.0.0.0", job);
        worker.connect();
        pass(500);
        assertThat(worker.stopping)
                .containsExactlyInAnyOrder(
                        "$SYS/settle/zz.0.1.0.0.0", "$SYS/settle/0.zzzzzz.1.0.0.0");
    }

    @Test
    void aWorkerThatNeverClaimsIsDisconnected() {
        declare(GroupType.KEY_SHARED);
        world.connectProperties = List.of(new UserProperty("rotamq-lease", "0123456789abcdef"));
        StreamClient silent = world.worker("a", 1);
        world.publish(1, "k");
        world.pass(31_000);
        assertThat(silent.seen).isEmpty();
        assertThat(silent.isClosed()).isTrue();
    }
}
