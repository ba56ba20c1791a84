package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.Settle;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.JobStatus;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class ExplicitSettlementTest {
    private final StreamWorld world;

    ExplicitSettlementTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    @Test
    void aJobKeepsItsKeyAndItsPlaceUntilItIsDone() {
        world.declare(GroupType.KEY_SHARED, 1);
        StreamClient a = explicit("a", 3);
        world.publish(2, "k0", "k1", "k2", "k3");
        world.pass(500);
        assertThat(a.payloads()).containsExactly("k0:0", "k1:0", "k2:0");

        settle(a, a.seen.get(2), "done");
        settle(a, a.seen.get(0), "");

        assertThat(a.payloads()).hasSize(5).doesNotContain("k1:1");
        assertThat(world.status().lag()).isEqualTo(6);
        assertThat(a.refusals).isEmpty();
    }

    @Test
    void theBrokersPropertiesComeLast() {
        world.declare(GroupType.SHARED, 1);
        Seen job = oneJob(explicit("a", 3));

        assertThat(UserProperties.decode(job.publish().properties()))
                .extracting(UserProperty::name)
                .containsExactly(
                        "stream",
                        "partition",
                        "offset",
                        "key",
                        "attempt",
                        "stream-id",
                        "ack-timeout-ms",
                        "rotamq-settle");
        assertThat(job.property("stream-id"))
                .isEqualTo(Long.toString(JobIds.at(world, 0).stream()));
        assertThat(job.property("ack-timeout-ms")).isEqualTo("5000");
        assertThat(job.property("rotamq-settle")).startsWith("$SYS/settle/");
    }

    @ParameterizedTest
    @CsvSource({
        "retry,100",
        "retry 30s,30000",
        "' RETRY  1.5 s ',1500",
        "retry 0ms,0",
        "retry 1m,60000"
    })
    void aRetryComesAfterItsDelay(String payload, long delay) {
        world.declare(GroupType.KEY_SHARED, 1, StreamWorld.policy(0, 5));
        StreamClient a = explicit("a", 3);
        Seen job = oneJob(a);
        long asked = world.now;

        a.settle(job, payload);
        world.pass(delay + 300);

        assertThat(a.seen).extracting(Seen::attempt).containsExactly(1, 2);
        assertThat(a.seen.getLast().time() - asked).isBetween(delay, delay + 200);
    }

    @Test
    void aDeadJobBecomesADeadLetterWithItsReason() {
        world.declare(GroupType.KEY_SHARED, 1);
        StreamClient a = explicit("a", 3);

        settle(a, oneJob(a), "dead no such\nmeter\0: Grüße\n");

        assertThat(UserProperties.decode(world.deadLetters().getFirst().properties()))
                .contains(
                        new UserProperty("dead-letter-detail", "no such meter : Grüße"),
                        new UserProperty("dead-letter-attempts", "1"));
        assertThat(world.status().lag()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ok",
                "\"done\"",
                "done now",
                "retry 30",
                "retry -1s",
                "retry 25h",
                "extend 0s",
                "extend soon",
                "\0"
            })
    void aMalformedSettlementIsRefusedAndChangesNothing(String payload) {
        world.declare(GroupType.SHARED, 1);
        StreamClient a = explicit("a", 3);
        Seen job = oneJob(a);

        settle(a, job, payload);

        assertThat(a.refusals).singleElement().asString().startsWith("PAYLOAD_FORMAT_INVALID: ");
        assertThat(world.status().inFlight()).isEqualTo(1);
        settle(a, job, "done");
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void aTopicNamesOneAttemptOnOneConnection() {
        world.declare(GroupType.SHARED, 1);
        StreamClient a = explicit("a", 1);
        Seen job = oneJob(a);
        StreamClient b = explicit("b", 1);
        oneJob(b);

        settle(b, job, "done");
        settle(a, job, "retry");
        settle(a, job, "done");
        a.kill();
        StreamClient again = explicit("a", 1);
        world.pass(1_000);
        settle(again, job, "done");

        assertThat(List.of(a, b, again))
                .allSatisfy(each ->
                        assertThat(each.refusals)
                                .singleElement()
                                .asString()
                                .contains("no such job"));
        assertThat(again.payloads()).containsExactly("k:0");
        assertThat(world.status().lag()).isEqualTo(2);
    }

    @Test
    void anExtendedJobAndThoseBehindItOutlastTheTimeout() {
        world.declare(GroupType.KEY_SHARED, 1, StreamWorld.policy(1_000, 3));
        StreamClient a = explicit("a", 3);
        world.publish(1, "k0", "k1");
        for (int i = 0; i < 20; i++) {
            world.pass(400);
            a.settle(a.seen.getFirst(), "extend");
        }
        settle(a, a.seen.getFirst(), "extend 1m");
        world.pass(59_000);

        assertThat(world.status().jobs().running())
                .hasSize(2)
                .allMatch(each -> each.age() > 60_000 && each.worker().equals("a"));
        assertThat(world.status().jobs().workerJobs())
                .singleElement()
                .matches(JobStatus.WorkerJobs::explicit);
        assertThat(a.seen).hasSize(2);
        world.pass(1_500);
        assertThat(a.isClosed()).isTrue();
        assertThat(world.status().count(GroupCounter.TIMED_OUT)).isEqualTo(1);
    }

    @Test
    void oneExpiredExtensionLeavesALongerOneRunning() {
        world.declare(GroupType.KEY_SHARED, 1, StreamWorld.policy(1_000, 1));
        StreamClient a = explicit("a", 3);
        world.publish(1, "long", "hung");
        world.pass(300);
        a.settle(a.seen.getFirst(), "extend 1h");
        settle(a, a.seen.getLast(), "extend 5s");

        world.pass(6_000);

        assertThat(a.isClosed()).isFalse();
        assertThat(world.deadLetters()).extracting(StreamWorld::payload).containsExactly("hung:0");
    }

    @Test
    void aLateSettlementCountsUntilTheJobIsSentAgain() {
        world.declare(
                GroupType.SHARED,
                1,
                GroupOptions.DEFAULTS
                        .with(new RetryPolicy(1_000, 0, 60_000, null))
                        .with(GroupOption.RETRY_DELAY, 5_000L));
        StreamClient a = explicit("a", 1);
        Seen first = oneJob(a);
        world.pass(2_000);
        settle(a, first, "extend");
        settle(a, first, "done");
        assertThat(world.status().lag()).isZero();

        Seen second = oneJob(a);
        world.pass(6_200);
        settle(a, second, "done");

        assertThat(a.payloads()).containsExactly("k:0", "k:1", "k:1");
        assertThat(a.refusals)
                .satisfiesExactly(
                        each -> assertThat(each).contains("timed out"),
                        each -> assertThat(each).contains("no such job"));
        assertThat(world.status().lag()).isEqualTo(1);
    }

    @Test
    void aLeavingWorkerStillSettlesAndTheRestReturnsUncharged() {
        world.declare(GroupType.KEY_SHARED, 1, StreamWorld.policy(0, 1));
        StreamClient a = explicit("a", 3);
        world.publish(1, "k0", "k1");
        world.pass(300);

        a.unsubscribe();
        settle(a, a.seen.getLast(), "done");
        a.kill();
        StreamClient b = world.worker("b");
        world.pass(500);

        assertThat(b.payloads()).containsExactly("k0:0");
        assertThat(world.deadLetters()).isEmpty();
    }

    @Test
    void aResumedSessionStaysExplicitThroughARestart() {
        world.declare(GroupType.SHARED, 1);
        StreamClient a = world.connect("a", 3, 3_600);
        a.explicit = true;
        a.subscribe(StreamWorld.GROUP, 1);
        world.pass(500);
        world.crash();

        StreamClient resumed = world.connect("a", 3, 3_600);
        resumed.explicit = true;
        world.pass(4_000);

        assertThat(oneJob(resumed).property("rotamq-settle")).startsWith("$SYS/settle/");
        assertThat(world.status().lag()).isEqualTo(1);
    }

    @Test
    void theOptionsApplyToEveryWorkerAndSurviveARestart() {
        world.declare(
                GroupType.SHARED,
                1,
                StreamWorld.policy(0, 0)
                        .with(GroupOption.MAX_INFLIGHT, 50)
                        .with(GroupOption.SETTLE, Settle.EXPLICIT));
        world.crash();
        StreamClient a = world.worker("a", 1_000);
        a.explicit = true;

        world.publish(200, "k");
        world.pass(1_000);

        assertThat(a.seen)
                .hasSize(50)
                .allMatch(each -> each.property("rotamq-settle").startsWith("$SYS/settle/"));
    }

    @Test
    void aPlainGroupRefusesItAndSaysWhatToDo() {
        StreamClient a = explicit("a", 1);

        assertThat(a.granted()).isEqualTo(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR);
        assertThat(a.subacks.getLast().details().reasonString())
                .contains("rotamq groups make-durable");
    }

    private StreamClient explicit(String id, int window) {
        StreamClient client = world.connect(id, window, 0);
        client.explicit = true;
        client.subscribe(StreamWorld.GROUP, 1);
        world.pass(300);
        return client;
    }

    private Seen oneJob(StreamClient to) {
        world.publish(1, "k");
        world.pass(300);
        return to.seen.getLast();
    }

    private void settle(StreamClient client, Seen job, String payload) {
        client.settle(job, payload);
        world.pass(300);
    }
}
