package io.rotamq.contract;

import static io.rotamq.contract.TestGroup.await;
import static io.rotamq.contract.TestGroup.jobs;
import static io.rotamq.contract.TestGroup.persistent;
import static io.rotamq.contract.Worker.Answer.ACKNOWLEDGE;
import static io.rotamq.contract.Worker.Answer.CRASH;
import static io.rotamq.contract.Worker.Answer.HANG;
import static io.rotamq.contract.Worker.Answer.IGNORE;
import static io.rotamq.contract.Worker.Answer.REJECT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;

/** The rules for timeouts, attempts, progress, windows, rejections, changes, views and traces. */
@Execution(ExecutionMode.CONCURRENT)
class GroupContractIT extends GroupContract {

    private static final Duration QUIET = Duration.ofMillis(500);

    /** A node keeps eight traces. */
    private static final Semaphore TRACES = new Semaphore(8);

    @TestFactory
    List<DynamicTest> timeBehindEarlierJobsDoesNotCountTowardsTheTimeout() {
        return forTimed(group -> {
            group.create("ack-timeout", "3s", "max-attempts", 1);
            group.watchDeadLetters();
            Worker worker =
                    group.worker(_ -> {
                        Await.elapsed(Duration.ofMillis(100));
                        return ACKNOWLEDGE;
                    });

            group.publish(jobs("job", 100));

            for (int done : List.of(25, 50, 75, 100)) {
                await().until(() -> worker.done().size(), count -> count >= done);
            }
            group.assertDeadLetters();
            assertThat(worker.delivered()).containsExactlyInAnyOrderElementsOf(jobs("job", 100));
            assertThat(worker.connections()).isOne();
        });
    }

    @TestFactory
    List<DynamicTest> onlyTheJobThatHangsItsWorkerIsCharged() {
        return forTimed(group -> assertOnlyTheBadJobIsGivenUp(group, HANG, "bad ack_timeout 2"));
    }

    @TestFactory
    List<DynamicTest> onlyTheJobThatCrashesItsWorkerIsCharged() {
        return forAll(group -> assertOnlyTheBadJobIsGivenUp(group, CRASH, "bad disconnected 2"));
    }

    @TestFactory
    List<DynamicTest> onlyTheJobThatAConcurrentWorkerNeverFinishesIsCharged() {
        return forTimed(group -> assertOnlyTheBadJobIsGivenUp(group, IGNORE, "bad ack_timeout 2"));
    }

    private static void assertOnlyTheBadJobIsGivenUp(
            TestGroup group, Worker.Answer answer, String deadLetter) {
        group.create("ack-timeout", "2s", "max-attempts", 2);
        group.watchDeadLetters();
        Worker worker = group.worker(job -> job.equals("bad") ? answer : ACKNOWLEDGE);
        List<String> all = new ArrayList<>(jobs("good", 20));
        all.add(3, "bad");

        group.publish(all);

        group.assertDeadLetters(deadLetter);
        await().untilAsserted(() -> assertThat(worker.done()).containsAll(jobs("good", 20)));
    }

    @TestFactory
    List<DynamicTest> aLateAcknowledgementCompletesAJobThatNoOtherMemberHasTaken() {
        return forEach(
                GroupType::awaitsLateAnswers,
                group -> {
                    group.create("ack-timeout", "1s", "retry-delay", "1m");
                    group.watchDeadLetters();
                    ConnectPacket connect = persistent();
                    RawClient member = group.member(1, connect);
                    group.publish("job");
                    Received job = member.delivery();

                    if (group.type.isDurable()) {
                        Await.silence(Duration.ofSeconds(3), member);
                    } else {
                        member.expectDisconnect(0x97);
                        member = group.client(1, connect);
                    }
                    member.acknowledge(job);

                    group.assertDeadLetters();
                    await().untilAsserted(() ->
                            assertThat(group.view().path("acknowledged").asLong()).isOne());
                });
    }

    @TestFactory
    List<DynamicTest> unansweredJobsCannotHoldTheWindowForGood() {
        return forEach(
                type -> type.isTimed() && type.letsOthersOvertake(),
                group -> {
                    group.create("ack-timeout", "1s", "max-inflight", 32);
                    Worker worker =
                            group.worker(
                                    1,
                                    ConnectPacket.v4(Fresh.id()).resume(),
                                    job -> job.startsWith("bad") ? IGNORE : ACKNOWLEDGE);

                    group.publish(jobs("bad", 40));
                    group.publish(jobs("good", 10));

                    await().untilAsserted(
                                    () -> assertThat(worker.done()).containsAll(jobs("good", 10)));
                });
    }

    @TestFactory
    List<DynamicTest> anOrderlyDepartureCostsNoAttempt() {
        // A plain exclusive group ends with its only member.
        return forEach(
                type -> type != GroupType.PLAIN_EXCLUSIVE,
                group -> {
                    group.create("max-attempts", 1);
                    group.watchDeadLetters();
                    group.member(1, persistent()).leave();
                    group.publish("job");

                    for (int i = 0; i < 4; i++) {
                        RawClient member =
                                group.member(
                                        i,
                                        i % 2 == 0 ? persistent() : ConnectPacket.v5(Fresh.id()));
                        assertThat(member.delivery().text()).isEqualTo("job");
                        member.unsubscribe(group.subscription());
                        member.leave();
                    }

                    assertThat(group.member(1, persistent()).receive().text()).isEqualTo("job");
                    group.assertDeadLetters();
                });
    }

    @TestFactory
    List<DynamicTest> aSlowMemberDelaysOnlyItsOwnKeys() {
        return forEach(GroupType::isKeyShared, group -> assertOtherKeysFlow(group, 1_500));
    }

    @TestFactory
    @Tag("full")
    List<DynamicTest> aSlowMemberDelaysOnlyItsOwnKeysOfALargeBacklog() {
        return forEach(GroupType::isKeyShared, group -> assertOtherKeysFlow(group, 55_000));
    }

    private static void assertOtherKeysFlow(TestGroup group, int keysEach) {
        group.create();
        group.member(1, persistent(), "slow*");
        Worker fast = group.worker(2, persistent(), _ -> ACKNOWLEDGE, "fast*");

        group.publish(
                jobs("", keysEach).stream()
                        .flatMap(n -> Stream.of("slow" + n, "fast" + n))
                        .toList());

        await().untilAsserted(() -> assertThat(fast.done().size()).isEqualTo(keysEach));
    }

    @TestFactory
    List<DynamicTest> aHotKeyDelaysNoOtherKey() {
        return forEach(
                GroupType::isKeyShared,
                group -> {
                    group.create();
                    Worker worker = group.worker(job -> job.equals("hot") ? IGNORE : ACKNOWLEDGE);
                    group.publish(Collections.nCopies(400, "hot"));

                    group.publish(jobs("other", 100));

                    await().untilAsserted(() -> assertThat(worker.done()).hasSize(100));
                    assertThat(worker.delivered()).containsOnlyOnce("hot");
                });
    }

    @TestFactory
    List<DynamicTest> maxInflightBoundsAMemberBelowAndAboveTheSessionsLimitUpToItsReceiveMaximum() {
        return forAll(group -> {
            group.create("max-inflight", 3);
            RawClient member = group.member(1, persistent().with(Property.RECEIVE_MAXIMUM, 160));
            group.publish(jobs("job", 200));
            List<Received> held = takeExactly(member, 3);
            member.acknowledge(held.removeFirst());
            held.addAll(takeExactly(member, 1));

            group.change("max-inflight", 150);
            held.addAll(takeExactly(member, 147));

            group.change("max-inflight", 1_000);
            held.addAll(takeExactly(member, 10));

            held.forEach(member::acknowledge);
            member.receive(39);
            group.awaitFinished();
        });
    }

    private static List<Received> takeExactly(RawClient member, int count) {
        List<Received> jobs = new ArrayList<>();
        while (jobs.size() < count) {
            jobs.add(member.delivery());
        }
        Await.silence(QUIET, member);
        return jobs;
    }

    @TestFactory
    List<DynamicTest> aRejectionDiscardsOrRetriesOrDeadLetters() {
        return forAll(group -> {
            group.create("max-attempts", 3, "on-reject", "discard");
            group.watchDeadLetters();
            Worker worker = group.worker(job -> job.equals("good") ? ACKNOWLEDGE : REJECT);
            group.publish("discarded", "good");
            await().until(() -> worker.done().size() == 1);
            group.assertDeadLetters();

            group.change("on-reject", "redeliver");
            group.publish("retried", "good");
            group.assertDeadLetters("retried rejected 3");

            group.change("on-reject", "dead_letter");
            group.publish("dead", "good");
            group.assertDeadLetters("dead rejected 1");

            await().untilAsserted(() ->
                    assertThat(worker.delivered())
                            .containsExactlyInAnyOrder(
                                    "discarded",
                                    "retried",
                                    "retried",
                                    "retried",
                                    "dead",
                                    "good",
                                    "good",
                                    "good"));
            assertThat(worker.connections()).isOne();
        });
    }

    @TestFactory
    List<DynamicTest> attemptsAddUpOverMembersAndNodes() {
        return forEach(
                GroupType::allowsSeveralMembers,
                group -> {
                    group.create("max-attempts", 3);
                    group.watchDeadLetters();
                    group.member(0, persistent()).leave();
                    group.publish("job");

                    for (int node = 0; node < 3; node++) {
                        RawClient member = group.member(node, ConnectPacket.v5(Fresh.id()));
                        assertThat(member.delivery().text()).isEqualTo("job");
                        member.reset();
                    }

                    group.assertDeadLetters("job disconnected 3");
                });
    }

    @TestFactory
    List<DynamicTest> aPauseKeepsNewJobsAndLetsRunningOnesFinish() {
        return forAll(group -> {
            group.create();
            RawClient member = group.member(1, persistent());
            group.publish("running");
            Received running = member.delivery();

            group.paused(true);
            group.publish(jobs("job", 5));
            member.acknowledge(running);

            Await.silence(QUIET, member);
            await().until(() -> group.view().at("/waiting/messages").asLong() == 5);
            group.paused(false);
            assertThat(member.receive(5))
                    .extracting(Received::text)
                    .containsExactlyInAnyOrderElementsOf(jobs("job", 5));
            group.awaitFinished();
        });
    }

    @TestFactory
    List<DynamicTest> aChangeKeepsTheOptionsThatItDoesNotName() {
        return forAll(group -> {
            group.create(
                    "ack-timeout",
                    "30s",
                    "max-attempts",
                    5,
                    "on-reject",
                    "redeliver",
                    "max-inflight",
                    7);
            group.member(1, persistent());

            group.change("max-attempts", 9);

            JsonNode options = group.view().path("settings");
            assertThat(
                            Stream.of(
                                            "strategy",
                                            "ack-timeout",
                                            "max-attempts",
                                            "on-reject",
                                            "max-inflight",
                                            "dead-letter-topic")
                                    .map(key -> options.path(key).asString()))
                    .containsExactly(
                            group.type.strategy(),
                            "30s",
                            "9",
                            "redeliver",
                            "7",
                            "dead/" + group.name);
        });
    }

    @TestFactory
    List<DynamicTest> theViewShowsHowOldTheJobsAreAndHowManyWorkersCouldBeBusy() {
        return forEach(
                type -> type.letsOthersOvertake() || type.strategy().equals("failover"),
                group -> {
                    group.create("max-inflight", 1);
                    RawClient member = group.member(1, persistent());
                    group.publish("first", "a", "a", "b", "b", "c");
                    Received first = member.delivery();
                    Await.elapsed(Duration.ofMillis(300));
                    member.acknowledge(first);
                    member.delivery();
                    int useful =
                            group.type.isKeyShared() ? 3 : group.type.letsOthersOvertake() ? 5 : 1;

                    await().untilAsserted(() -> {
                        JsonNode view = group.view();
                        assertThat(view.path("in-flight").asInt()).as("%s", view).isOne();
                        assertThat(view.at("/scale/useful-workers").asInt())
                                .as("%s", view)
                                .isEqualTo(useful);
                        assertThat(view.at("/scale/job-seconds").asDouble(0))
                                .as("%s", view)
                                .isGreaterThan(0.2);
                        assertThat(view.at("/scale/oldest-job-seconds").asDouble(0))
                                .as("%s", view)
                                .isGreaterThan(1);
                        assertThat(view.at("/members/0/longest-running-seconds").asDouble(0))
                                .as("%s", view)
                                .isGreaterThan(1);
                    });
                });
    }

    @TestFactory
    List<DynamicTest> aStandbyIsShownAsOneAndTakesOverInOrder() {
        return forEach(
                type -> type.strategy().equals("failover"),
                group -> {
                    group.create();
                    RawClient active = group.member(1, persistent());
                    group.publish(jobs("job", 3));
                    takeExactly(active, 3);
                    RawClient standby = group.member(2, persistent());
                    await().untilAsserted(() ->
                            assertThat(
                                            group.view()
                                                    .path("members")
                                                    .valueStream()
                                                    .map(each ->
                                                            each.path("state").asString()
                                                                    + " "
                                                                    + each.path("in-flight")
                                                                            .asInt()))
                                    .containsExactlyInAnyOrder("active 3", "standby 0"));

                    active.reset();

                    assertThat(standby.receive(3))
                            .extracting(Received::text)
                            .isEqualTo(jobs("job", 3));
                });
    }

    @TestFactory
    List<DynamicTest> aTraceShowsEveryStepOfARetriedJob() {
        return forAll(group -> {
            group.create("on-reject", "redeliver");
            AtomicInteger attempts = new AtomicInteger();
            group.worker(_ -> attempts.incrementAndGet() == 1 ? REJECT : ACKNOWLEDGE);
            TRACES.acquireUninterruptibly();
            try {
                assertRetryIsTraced(group);
            } finally {
                TRACES.release();
            }
        });
    }

    private static void assertRetryIsTraced(TestGroup group) {
        String trace =
                "/api/v1/traces/"
                        + group.brokers
                                .call(
                                        0,
                                        "POST",
                                        "/api/v1/traces",
                                        Map.of("group", group.name, "seconds", 600))
                                .path("id")
                                .asString();
        try {
            group.publish("job");
            await().untilAsserted(() ->
                    assertThat(steps(group.brokers.call(0, "GET", trace, null)))
                            .containsExactlyInAnyOrder(
                                    "choose " + group.type.strategy(),
                                    "send",
                                    "ack unspecified_error",
                                    "return rejected",
                                    "choose " + group.type.strategy(),
                                    "send redispatch",
                                    "ack success"));
        } finally {
            group.brokers.call(0, "DELETE", trace, null);
        }
    }

    /** The steps that do not depend on where the nodes are. */
    private static List<String> steps(JsonNode trace) {
        return trace.path("events")
                .valueStream()
                .filter(event ->
                        event.path("type").asString().matches("choose|send|ack|return|drop"))
                .map(event ->
                        (event.path("type").asString()
                                        + " "
                                        + event.path("strategy").asString("")
                                        + event.path("copy").asString("")
                                        + event.path("reason").asString(""))
                                .strip())
                .toList();
    }
}
