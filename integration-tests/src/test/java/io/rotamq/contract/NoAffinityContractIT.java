package io.rotamq.contract;

import static io.rotamq.contract.ClientWorker.Result.DISCONNECT;
import static io.rotamq.contract.ClientWorker.Result.DONE;
import static io.rotamq.contract.ClientWorker.Result.RETRY;
import static io.rotamq.contract.ClientWorker.Result.RETURN;
import static io.rotamq.contract.ClientWorker.Result.SILENCE;
import static io.rotamq.contract.NumberedJobs.key;
import static io.rotamq.contract.NumberedJobs.number;
import static io.rotamq.contract.TestGroup.await;
import static io.rotamq.contract.TestGroup.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.contract.ClientWorker.Handler;
import io.rotamq.contract.ClientWorker.Result;
import io.rotamq.testkit.FullCheck;
import io.rotamq.workers.runner.RunningWork;
import io.rotamq.workers.runner.ScriptedEndpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A {@code key_shared} group with {@code affinity: none}. No case measures time: a long job is one
 * that ends only when the test releases it.
 */
@Execution(ExecutionMode.CONCURRENT)
class NoAffinityContractIT extends GroupContract {
    private static final List<String> LONG = List.of("long");

    private List<DynamicTest> onBoth(BiConsumer<TestGroup, NumberedJobs> test) {
        return forEach(
                type -> type == GroupType.DURABLE_NO_AFFINITY,
                group -> test.accept(group, new NumberedJobs(group)));
    }

    /** Does each job at once, except those that wait for the latch. */
    private static Handler holding(Predicate<String> which, CountDownLatch release) {
        return job -> {
            if (which.test(job)) {
                release.await();
            }
            return DONE;
        };
    }

    /** Does one job for each permit. */
    private static Handler stepping(Semaphore permits) {
        return _ -> {
            permits.acquire();
            return DONE;
        };
    }

    private static void awaitStarted(NumberedJobs jobs, int count) {
        await().untilAsserted(() -> assertThat(jobs.started()).hasSize(count));
    }

    @TestFactory
    List<DynamicTest> noJobWaitsForALongOneOfAnotherKey() {
        return onBoth(NoAffinityContractIT::assertNoJobWaitsForALongOne);
    }

    @TestFactory
    List<DynamicTest> noJobWaitsForALongOneOfAnotherPartition() {
        return onBoth((group, jobs) -> assertNoJobWaitsForALongOne(group.withPartitions(6), jobs));
    }

    private static void assertNoJobWaitsForALongOne(TestGroup group, NumberedJobs jobs) {
        CountDownLatch release = new CountDownLatch(1);
        group.create();
        jobs.startWorkers(4, holding(job -> key(job).equals("long"), release));
        jobs.publish(LONG, 2);
        jobs.publish(jobs("short", 40), 1);
        jobs.awaitDone(40);
        release.countDown();
        jobs.assertAllDoneInOrder();
    }

    @TestFactory
    List<DynamicTest> noJobWaitsForALongOneInRunnersOnTheirDefaults() {
        return onBoth((group, jobs) -> {
            CountDownLatch release = new CountDownLatch(1);
            group.create();
            try (var endpoint = endpoint(jobs, holding("long 1"::equals, release));
                    var _ = runner(group, 0, endpoint);
                    var _ = runner(group, 1, endpoint);
                    var _ = runner(group, 2, endpoint)) {
                jobs.publish(LONG, 1);
                jobs.publish(jobs("short", 60), 1);
                try {
                    jobs.awaitDone(60);
                } finally {
                    release.countDown();
                }
                jobs.assertAllDoneInOrder();
            }
        });
    }

    private static ScriptedEndpoint endpoint(NumberedJobs jobs, Handler handler) {
        try {
            return new ScriptedEndpoint(
                    (request, _) -> jobs.run(request.body(), handler) == DONE ? 200 : 500);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RunningWork runner(TestGroup group, int node, ScriptedEndpoint endpoint) {
        int port = group.brokers.node(node).port();
        RunningWork runner = new RunningWork(port, "--group=" + group.name, endpoint.option());
        group.awaitMember(runner.awaitSubscribed().clientId());
        return runner;
    }

    @TestFactory
    List<DynamicTest> threeKeysKeepThreeWorkersBusyAlsoIfEachHasRoomForAll() {
        return onBoth((group, jobs) -> {
            Set<Integer> busy = ConcurrentHashMap.newKeySet();
            CountDownLatch release = new CountDownLatch(1);
            group.create();
            for (int worker : List.of(0, 1, 2)) {
                jobs.startWorker(worker, 10, holding(_ -> busy.add(worker), release));
            }
            jobs.publish(jobs("device", 3), 10);
            awaitStarted(jobs, 3);
            assertThat(busy).hasSize(3);
            release.countDown();
            jobs.assertAllDoneInOrder();
        });
    }

    @TestFactory
    List<DynamicTest> aQuietKeyDoesNotWaitForTheBacklogOfOthers() {
        return onBoth((group, jobs) -> {
            Semaphore permits = new Semaphore(0);
            group.create();
            jobs.publish(jobs("busy", 8), FullCheck.IS_ON ? 5_000 : 500);
            jobs.publish(List.of("quiet"), 1);
            jobs.startWorkers(4, stepping(permits));
            // Jobs that take time leave the group the time to read ahead.
            await().until(() -> group.view().at("/scale/useful-workers").asInt() == 9);
            permits.release(17);
            awaitStarted(jobs, 21);
            assertThat(jobs.started()).contains("quiet 1");
        });
    }

    @TestFactory
    List<DynamicTest> aWorkerThatFailsEveryJobFailsNoneTwice() {
        return onBoth((group, jobs) -> {
            Queue<String> failed = new ConcurrentLinkedQueue<>();
            group.create("max-attempts", 2, "retry-delay", "1ms");
            jobs.startWorker(3, 1, job -> failed.add(job) ? RETRY : DONE);
            jobs.startWorkers(3, _ -> DONE);
            jobs.publish(jobs("device", 20), 10);
            jobs.assertAllDoneInOrder();
            assertThat(failed).isNotEmpty().doesNotHaveDuplicates();
        });
    }

    @TestFactory
    List<DynamicTest> theOnlyWorkerThatAcceptsAKeyGetsItsRetry() {
        return onBoth((group, jobs) -> {
            group.create();
            jobs.startWorker(1, 1, once(Map.of("a 1", RETRY)), "a");
            jobs.startWorker(2, 1, _ -> DONE, "b");
            jobs.publish(List.of("a", "b"), 2);
            jobs.assertAllDoneInOrder();
        });
    }

    /** The first attempt of these jobs ends so, and every other attempt succeeds. */
    private static Handler once(Map<String, Result> results) {
        Set<String> tried = ConcurrentHashMap.newKeySet();
        return job -> tried.add(job) ? results.getOrDefault(job, DONE) : DONE;
    }

    @TestFactory
    List<DynamicTest> orderHoldsThroughFailuresTimeOutsAndLostWorkers() {
        return onBoth((group, jobs) -> {
            Map<String, Result> results = new ConcurrentHashMap<>();
            for (int i = 0; i < 12; i++) {
                Result result = List.of(RETRY, RETURN, SILENCE, DISCONNECT).get(i % 4);
                results.put("device" + i + " " + (2 + i), result);
            }
            Handler handler = once(results);
            group.withPartitions(3).create("ack-timeout", "2s");
            for (int i = 0; i < 4; i++) {
                jobs.startWorker(i, 1 + i, handler);
            }
            jobs.publish(jobs("device", 12), 25);
            jobs.assertAllDoneInOrder();
        });
    }

    @TestFactory
    List<DynamicTest> aSwitchOfTheAffinityUnderABacklogKeepsOrderAndRepeatsNoJob() {
        return onBoth((group, jobs) -> {
            Semaphore permits = new Semaphore(0);
            List<String> keys = jobs("device", 6);
            group.withPartitions(3).create();
            // More than the group keeps in memory of a key that takes turns.
            jobs.publish(keys, 50);
            // And of any key.
            jobs.publish(keys.subList(0, 1), 250);
            jobs.startWorkers(4, stepping(permits));
            for (String affinity : List.of("hash", "none", "hash", "none")) {
                int goal = jobs.done() + 40;
                permits.release(40);
                jobs.awaitDone(goal);
                group.change("affinity", affinity);
                jobs.publish(keys, 5);
            }
            permits.release(10_000);
            jobs.assertAllDoneInOrder();
            assertThat(jobs.started()).doesNotHaveDuplicates();
        });
    }

    @TestFactory
    List<DynamicTest> aSwitchToNoneFreesTheJobsThatWaitForALongOne() {
        return onBoth((group, jobs) -> {
            CountDownLatch release = new CountDownLatch(1);
            group.create();
            group.change("affinity", "hash");
            jobs.startWorkers(2, holding("long 1"::equals, release));
            jobs.publish(LONG, 1);
            awaitStarted(jobs, 1);
            jobs.publish(jobs("short", 60), 1);
            group.change("affinity", "none");
            jobs.awaitDone(60);
            release.countDown();
            jobs.assertAllDoneInOrder();
            assertThat(jobs.started()).doesNotHaveDuplicates();
        });
    }

    @TestFactory
    List<DynamicTest> aKeyGoesToAnyFreeWorkerWhoseFilterAcceptsIt() {
        return onBoth((group, jobs) -> {
            CountDownLatch release = new CountDownLatch(1);
            Set<String> misrouted = ConcurrentHashMap.newKeySet();
            Handler handler = holding("b-long 1"::equals, release);
            group.create();
            for (String letters : List.of("ab", "bc")) {
                jobs.startWorker(
                        letters.charAt(0),
                        1,
                        job -> {
                            if (letters.indexOf(job.charAt(0)) < 0) {
                                misrouted.add(job);
                            }
                            return handler.run(job);
                        },
                        letters.charAt(0) + "*",
                        letters.charAt(1) + "*");
            }
            jobs.publish(List.of("b-long"), 1);
            jobs.publish(List.of("a", "c"), 3);
            jobs.publish(jobs("b", 20), 2);
            // Those of a or of c wait, as only the busy worker accepts them.
            jobs.awaitDone(43);
            release.countDown();
            jobs.assertAllDoneInOrder();
            assertThat(misrouted).isEmpty();
        });
    }

    @TestFactory
    List<DynamicTest> aPaceLimitsTheJobsAndLeavesNoneWaitingForALongOne() {
        return onBoth((group, jobs) -> {
            CountDownLatch release = new CountDownLatch(1);
            Semaphore places = new Semaphore(2);
            Set<String> surplus = ConcurrentHashMap.newKeySet();
            Handler handler = holding("long 1"::equals, release);
            group.withPartitions(3).create("max-running", 2, "max-rate", "200/s");
            jobs.startWorkers(
                    4,
                    job -> {
                        if (!places.tryAcquire()) {
                            surplus.add(job);
                            return DONE;
                        }
                        Result result = handler.run(job);
                        places.release();
                        return result;
                    });
            jobs.publish(LONG, 1);
            jobs.publish(jobs("short", 20), 3);
            jobs.awaitDone(60);
            release.countDown();
            jobs.assertAllDoneInOrder();
            assertThat(surplus).isEmpty();
        });
    }

    @TestFactory
    List<DynamicTest> parkedJobsGoOnInOrder() {
        return onBoth((group, jobs) -> {
            Handler handler = once(Map.of("bad 1", RETRY));
            group.create("retry-delay", "1h", "max-retry-delay", "1h");
            jobs.startWorker(0, 100, handler);
            jobs.startWorker(1, 100, handler);
            jobs.publish(List.of("bad"), 3);
            jobs.publish(jobs("good", 500), 21);
            jobs.awaitDone(10_500);
            await().until(() -> parked(group) == 3);
            jobs.publish(List.of("bad"), 2);
            group.brokers.call(
                    0, "POST", "/api/v1/group/jobs/retry?share=" + group.name, Map.of("all", true));
            jobs.assertAllDoneInOrder();
        });
    }

    private static int parked(TestGroup group) {
        String path = "/api/v1/group/jobs?share=" + group.name;
        return group.brokers.call(0, "GET", path, null).at("/counts/parked").asInt(0);
    }

    @TestFactory
    List<DynamicTest> aChangeOfThePartitionsKeepsOrderAndTheAffinity() {
        return onBoth((group, jobs) -> {
            CountDownLatch changing = new CountDownLatch(1);
            CountDownLatch release = new CountDownLatch(1);
            Handler later = holding("long 1"::equals, release);
            List<String> keys = jobs("device", 20);
            group.create();
            jobs.startWorkers(
                    3,
                    job -> {
                        holding(each -> number(each) == 2, changing).run(job);
                        return later.run(job);
                    });
            jobs.publish(keys, 3);
            String path = "/api/v1/group?share=" + group.name;
            group.brokers.call(0, "PATCH", path, Map.of("partitions", 4));
            jobs.publish(keys, 3);
            changing.countDown();
            jobs.assertAllDoneInOrder();
            await().until(() -> !group.view().hasNonNull("change"));

            jobs.publish(LONG, 1);
            jobs.publish(keys, 1);
            jobs.awaitDone(7 * keys.size());
            release.countDown();
            jobs.assertAllDoneInOrder();
        });
    }

    @Test
    void aRestartUnderABacklogKeepsOrderAndTheAffinity(@TempDir Path directory) throws IOException {
        try (Deployment brokers = Deployment.standalone(directory, "");
                TestGroup group = new TestGroup(brokers, GroupType.DURABLE_NO_AFFINITY)) {
            NumberedJobs jobs = new NumberedJobs(group);
            CountDownLatch release = new CountDownLatch(1);
            Semaphore permits = new Semaphore(100);
            Handler step = stepping(permits);
            Handler hold = holding("long 1"::equals, release);
            group.create();
            jobs.publish(jobs("device", 20), 20);
            jobs.startWorkers(3, job -> step.run(job) == DONE ? hold.run(job) : RETRY);
            jobs.awaitDone(100);

            brokers.restart();
            jobs.publish(LONG, 1);
            permits.release(10_000);

            jobs.awaitDone(400);
            release.countDown();
            jobs.assertAllDoneInOrder();
        }
    }
}
