package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class JobDeadlineTest {
    private final StreamWorld world;

    JobDeadlineTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    @ParameterizedTest
    @EnumSource
    void timeBehindEarlierJobsDoesNotCount(GroupType type) {
        world.declare(type, 4, StreamWorld.policy(1_000, 3));
        StreamClient a = world.worker("a", 32);
        world.publish(1, StreamWorld.keys(100));
        for (int i = 0; i < 100; i++) {
            world.pass(400);
            a.answer(a.unanswered.getFirst(), true);
        }
        world.pass(300);

        assertThat(a.seen).hasSize(100);
        assertThat(world.status().lag()).isZero();
        assertThat(world.status().jobs().jobTimeMicros()).isBetween(350_000L, 450_000L);
    }

    @Test
    void aJobAnsweredWithinAMillisecondHasAKnownTime() {
        world.declare(GroupType.SHARED, 1, StreamWorld.policy(1_000, 3));
        StreamClient a = world.worker("a", 32);
        a.work(_ -> Answer.ACK);
        assertThat(world.status().jobs().jobTimeMicros()).isZero();

        world.publish(1, "key");
        world.pass(300);

        assertThat(world.status().jobs().jobTimeMicros()).isBetween(1L, 999L);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void unansweredJobsDoNotKeepOthersFromAWorker(GroupType type) {
        world.declare(type, 1, StreamWorld.policy(1_000, 3));
        world.publish(1, StreamWorld.keys(40));
        world.publish(10, "good");
        List<String> done = new ArrayList<>();
        StreamClient a = null;
        for (int second = 0; second < 12; second++) {
            if (a == null || a.isClosed()) {
                a = world.worker("a", 32);
                a.work(seen ->
                        seen.key().equals("good") && done.add(seen.payload())
                                ? Answer.ACK
                                : Answer.NONE);
            }
            world.pass(1_000);
        }

        assertThat(done).hasSize(10).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource
    void aHungWorkerCostsOnlyItsOldestJobAnAttempt(GroupType type) {
        world.declare(type, 1, StreamWorld.policy(1_000, 1));
        StreamClient hung = world.worker("a", 10);
        world.publish(1, StreamWorld.keys(20));
        world.pass(2_500);
        assertThat(hung.isClosed()).isTrue();

        StreamClient b = world.worker("b");
        world.pass(500);

        assertThat(world.deadLetters()).extracting(StreamWorld::payload).containsExactly("k0:0");
        assertThat(b.seen).hasSize(19);
    }

    @ParameterizedTest
    @EnumSource
    void aLateAcknowledgementCompletesAJobThatWasNotSentAgain(GroupType type) {
        world.declare(
                type,
                1,
                GroupOptions.DEFAULTS
                        .with(new RetryPolicy(1_000, 0, 60_000, null))
                        .with(GroupOption.RETRY_DELAY, 5_000L));
        StreamClient a =
                world.worker("a", 10)
                        .work(seen -> seen.payload().equals("slow:0") ? Answer.NONE : Answer.ACK);
        world.publish(1, "slow", "other");
        world.pass(2_000);
        world.publish(1, "slow");

        a.work();
        world.pass(300);
        assertThat(world.status().lag()).isZero();
        world.pass(6_000);

        assertThat(a.payloads()).containsExactly("slow:0", "other:0", "slow:1");
        assertThat(world.status().count(GroupCounter.TIMED_OUT)).isEqualTo(1);
    }

    @Test
    void aJobThatTimedOutCanBeAcknowledgedWhileItWaitsForCredit() {
        world.declare(GroupType.KEY_SHARED, 1, StreamWorld.policy(1_000, 3));
        StreamClient a = world.worker("a", 2);
        world.publish(1, "slow", "quick", "next");
        world.pass(600);
        a.answer(a.seen.get(1), true);
        world.pass(800);

        a.work();
        world.pass(500);

        assertThat(a.payloads()).containsExactly("slow:0", "quick:0", "next:0");
        assertThat(world.status().lag()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"KEY_SHARED", "FAILOVER"})
    void aMessageThatRetentionRemovesInBackOffFreesItsKey(GroupType type) {
        GroupOptions slowRetry =
                GroupOptions.DEFAULTS
                        .with(RetryPolicy.DEFAULTS)
                        .with(GroupOption.RETRY_DELAY, 40_000L)
                        .with(GroupOption.ON_REJECT, OnReject.REDELIVER);
        world.declare(
                StreamWorld.stream(
                        1,
                        new Retention(2_000, 0, 0, false),
                        StreamWorld.group("billing", type, slowRetry)));
        StreamClient a =
                world.worker("a", 10)
                        .work(seen -> seen.sequence() == 0 ? Answer.REJECT : Answer.ACK);
        world.publish(1, "k");
        world.pass(5_000);

        world.publish(1, "k");
        world.pass(300);

        assertThat(a.payloads()).containsExactly("k:0", "k:1");
    }

    @Test
    void aMessageThatExpiresInBackOffFreesItsKey() {
        world.declare(
                GroupType.KEY_SHARED,
                1,
                GroupOptions.DEFAULTS
                        .with(RetryPolicy.DEFAULTS)
                        .with(GroupOption.RETRY_DELAY, 40_000L)
                        .with(GroupOption.ON_REJECT, OnReject.REDELIVER));
        StreamClient a =
                world.worker("a", 10)
                        .work(seen -> seen.sequence() == 0 ? Answer.REJECT : Answer.ACK);
        world.connect("p", 1, 0).publish("orders/k", world.next("k"), 1, 2);
        world.pass(300);
        world.publish(1, "k");

        world.pass(3_000);

        assertThat(a.payloads()).containsExactly("k:0", "k:1");
    }

    @ParameterizedTest
    @CsvSource({"SHARED,200", "KEY_SHARED,40", "FAILOVER,4", "EXCLUSIVE,1"})
    void saysHowManyWorkersCouldBeBusyAlsoWithoutAny(GroupType type, long workers) {
        world.declare(type, 4);
        world.publish(5, StreamWorld.keys(40));
        world.status();
        world.pass(300);

        assertThat(world.status().jobs().runnable()).isEqualTo(workers);
    }

    @Test
    void timeInWhichTheBrokerDoesNotReadAWorkerDoesNotCount() {
        world.declare(GroupType.KEY_SHARED, 1, StreamWorld.policy(1_000, 1));
        StreamClient a = world.worker("a", 10);
        world.publish(1, "k");
        a.unread = true;
        world.pass(10_000);
        assertThat(a.isClosed()).isFalse();

        a.unread = false;
        world.pass(1_500);

        assertThat(a.isClosed()).isTrue();
    }

    @Test
    void aLoneWorkerKeepsItsPrefetchedJobsDespiteAnOfflineWorker() {
        world.declare(GroupType.SHARED, 1, StreamWorld.policy(1_000, 3));
        StreamClient offline = world.connect("offline", 1, 3_600);
        offline.subscribe(StreamWorld.GROUP, 1);
        world.pass(300);
        offline.kill();
        StreamClient a = world.worker("a", 20);
        world.pass(300);
        world.publish(5, "k");

        world.pass(1_500);
        a.work();
        world.pass(500);

        assertThat(a.payloads()).containsExactly("k:0", "k:1", "k:2", "k:3", "k:4", "k:0");
    }
}
