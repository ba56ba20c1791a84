package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.Pool.jobs;
import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.TestBroker;
import io.rotamq.workers.trial.TrialBrokers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A runner without options on a group that nobody has set up. */
@Execution(ExecutionMode.CONCURRENT)
class PlainGroupIT {
    @TempDir private static Path data;
    @AutoClose private static TrialBrokers brokers;
    @TempDir private Path directory;

    @BeforeAll
    static void start() {
        brokers = TrialBrokers.standalone(data);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--max-attempts=1",
                "--strategy=exclusive",
                "--strategy=key_shared",
                "--strategy=hash_topic",
                "--offline-members=keep"
            })
    void theOnlyRunnerIsReplacedWithoutLosingOrRepeatingAJob(String option) throws IOException {
        Pool pool = plain(option);
        Semaphore permits = new Semaphore(2);
        try (var endpoint = new ScriptedEndpoint((_, _) -> after(permits))) {
            try (var first = pool.work(endpoint.option())) {
                pool.publish(jobs(0, 40));
                endpoint.awaitRequests(3);
                first.requestStop().awaitLog("stopping");
                permits.release(1_000);
                assertThat(first.exitStatus()).isZero();
            }
            pool.publish(jobs(40, 50));
            try (var _ = pool.work(endpoint.option())) {
                endpoint.awaitRequests(50);
            }

            assertThat(endpoint.bodies()).isEqualTo(jobs(0, 50));
        }
    }

    @Test
    void choosesTheTypeWhichOnlyTheLastRunnersSuccessorMayChange() throws IOException {
        Pool pool = plain();
        try (var _ = pool.work("--routing-key=topic-level:2", "--", "true");
                var other =
                        new RunningWork(
                                brokers.broker().port(),
                                pool.filter,
                                "--type=failover",
                                "--",
                                "true")) {
            assertThat(other.awaitLog("the group is key_shared, not failover").exitStatus())
                    .isOne();
            assertThat(pool.rotamq("groups", "show", pool.filter))
                    .contains("topic-level:2: chosen by client work-");
        }
        pool.publish(jobs(0, 3));

        awaitOffline(pool);
        try (var endpoint = new ScriptedEndpoint((_, _) -> 200);
                var _ = pool.work("--type=failover", endpoint.option())) {
            endpoint.awaitRequests(3);
            assertThat(pool.rotamq("groups", "show", pool.filter)).contains("failover: chosen");
        }
    }

    @Test
    void aStopRepeatsNoJobThatEndedBehindAnUnfinishedOne() throws IOException {
        Pool pool = plain();
        Semaphore permits = new Semaphore(0);
        try (var endpoint =
                new ScriptedEndpoint((job, _) -> job.body().equals("0") ? after(permits) : 200)) {
            try (var first =
                    pool.work(
                            "-c2",
                            "--drain-timeout=0",
                            "--status-interval=50ms",
                            endpoint.option())) {
                pool.publish(jobs(0, 3));
                first.awaitLog("2 done");
                endpoint.awaitRequests(3);
            }
            permits.release(2);
            try (var second = pool.work("--status-interval=50ms", endpoint.option())) {
                second.awaitLog("0 running, 0 waiting, 1 done");
            }

            assertThat(endpoint.bodies()).containsExactlyInAnyOrder("0", "0", "1", "2");
        }
    }

    @Test
    void restartsLeaveOneSessionWhichKeepsTheBacklogThroughARestartOfTheBroker()
            throws IOException {
        try (var endpoint = new ScriptedEndpoint((_, _) -> 200)) {
            Pool pool;
            try (TestBroker broker = administered()) {
                pool = new Pool(broker, Pool.Kind.PLAIN);
                for (int i = 0; i < 4; i++) {
                    pool.work(endpoint.option()).close();
                    awaitOffline(pool);
                }
                try (var _ = pool.work(endpoint.option())) {
                    eventually(() -> assertThat(broker.sessions()).isOne());
                }
                pool.publish(jobs(0, 5));
            }
            try (TestBroker broker = administered();
                    var _ = new RunningWork(broker.port(), pool.filter, endpoint.option())) {
                endpoint.awaitRequests(5);
                eventually(() -> assertThat(broker.sessions()).isOne());
            }

            assertThat(endpoint.bodies()).isEqualTo(jobs(0, 5));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--status-interval=1m", "--client-id=named"})
    void theSessionThatKeepsTheGroupDoesNotExpire(String option) {
        Pool pool = plain();
        pool.work(option, "--", "true").close();
        awaitOffline(pool);

        String id = view(pool).at("/members/0/client-id").asString();
        JsonNode client =
                JsonMapper.shared().readTree(pool.rotamq("clients", "show", id, "--json"));

        assertThat(client.required("session-expiry").asLong()).isEqualTo(0xFFFF_FFFFL);
    }

    @Test
    void aDurableGroupKeepsNoSessionOfARunner() {
        try (TestBroker broker = administered()) {
            Pool pool = new Pool(broker, Pool.Kind.PLAIN);
            pool.work("--", "true").close();
            awaitOffline(pool);
            pool.rotamq("groups", "make-durable", pool.filter);
            pool.work("--", "true").close();

            eventually(() -> assertThat(broker.sessions()).isZero());
        }
    }

    @Test
    void aWorkerThatWasOfflineDoesNotRejoinAnExclusiveGroupThatAnotherHasTaken() {
        Pool pool = plain("--strategy=exclusive");
        ConnectPacket worker =
                ConnectPacket.v5("work-0123456789abcdef")
                        .resume()
                        .user("rotamq-keep-group", pool.filter);
        var first = brokers.broker().client(worker);
        first.subscribe(pool.filter, 1);
        first.leave();
        var other = brokers.broker().client(ConnectPacket.v5(Fresh.id()));
        // The group is free only once the broker has handled the DISCONNECT.
        eventually(() -> other.subscribe(pool.filter, 1));

        assertThat(brokers.broker().open().connect(worker).sessionPresent()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"round_robin_per_group", "key_shared", "failover"})
    void aJobThatAlwaysFailsIsADeadLetterAfterTheGroupsAttempts(String strategy)
            throws IOException {
        Pool pool = plain("--max-attempts=2", "--strategy=" + strategy);
        try (var endpoint = new ScriptedEndpoint((job, _) -> job.body().equals("3") ? 500 : 200);
                var _ = pool.work(endpoint.option())) {
            pool.publish(jobs(0, 20));
            endpoint.awaitRequests(21);
            pool.awaitDeadLetter(pool.name + "/a");

            assertThat(endpoint.bodies()).containsAll(jobs(0, 20)).hasSize(21);
            assertThat(endpoint.requests)
                    .filteredOn(job -> job.body().equals("3"))
                    .extracting(job -> job.header("Job-Attempt"))
                    .containsExactly("1", "2");
        }
    }

    @Tag("full")
    @Test
    void aLimitThatIsSetWhileAJobBlocksAnOrderedGroupEndsThatJob() {
        Pool pool = plain("--strategy=failover");
        try (var work = pool.work("--status-interval=50ms", "--", "sh", "-c", "exit $(cat)")) {
            pool.publish(List.of("1", "0"));
            work.awaitLog("retry ");
            pool.set("--max-attempts=2");

            work.awaitLog("1 done");
        }
    }

    @Test
    void withoutALimitAFailingJobDelaysNoOtherAndADeadOneIsKept() {
        Pool pool = plain();
        try (var work = pool.work("--status-interval=50ms", "--", "sh", "-c", "exit $(cat)")) {
            pool.publish(List.of("1", "1", "1", "65", "0", "0", "0"));

            work.awaitLog("3 done");
            pool.awaitDeadLetter("exit status 65");
        }
    }

    @Test
    void eightJobsOfOnePublisherRunAtOnceBeforeAndAfterTheGroupIsMadeDurable() throws IOException {
        Pool pool = plain();
        List<CountDownLatch> rounds = List.of(new CountDownLatch(8), new CountDownLatch(8));
        try (var endpoint =
                        new ScriptedEndpoint((job, _) -> {
                            var round = rounds.get(Integer.parseInt(job.body()) / 8);
                            round.countDown();
                            round.await();
                            return 200;
                        });
                var work = pool.work("-c8", "--status-interval=50ms", endpoint.option())) {
            pool.publish(jobs(0, 8));
            work.awaitLog(" 8 done");
            pool.rotamq("groups", "make-durable", pool.filter);
            pool.publish(jobs(8, 16));

            work.awaitLog("16 done").awaitLog("with explicit settlement");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anExplicitOrderStillHoldsThroughConcurrency(Pool.Kind kind) throws IOException {
        Pool pool = new Pool(brokers.broker(), kind);
        Semaphore permits = new Semaphore(0);
        try (var endpoint = new ScriptedEndpoint((_, _) -> after(permits));
                var work =
                        pool.work(
                                "-c8",
                                "--order=key",
                                "--status-interval=50ms",
                                endpoint.option())) {
            pool.publish(jobs(0, 8));
            work.awaitLog("1 running, 7 waiting");
            permits.release(8);
            endpoint.awaitRequests(8);

            assertThat(endpoint.bodies()).isEqualTo(jobs(0, 8));
        }
    }

    @Test
    void aRunnerThatStartsWarnsOfNothingAndIsRefusedNothing() {
        try (TestBroker broker = administered()) {
            Pool pool = new Pool(broker, Pool.Kind.PLAIN);
            try (var work = pool.work("--", "true")) {
                assertThat(work.log()).hasLineCount(1);
                assertThat(problems(pool)).isEmpty();
                assertThat(pool.rotamq("clients", "show", work.clientId())).doesNotContain("0x83");
            }
        }
    }

    @Test
    void aDurableGroupWithADeadLetterTopicWarnsOfNothingBeforeOrAfterItsRunnerJoins() {
        Pool pool = new Pool(brokers.broker(), Pool.Kind.DURABLE);
        pool.set(
                "--type=key_shared",
                "--ack-timeout=30s",
                "--max-attempts=5",
                "--dead-letter-topic=dead/" + pool.name);
        assertThat(problems(pool)).isEmpty();
        try (var _ = pool.work("--", "true")) {
            assertThat(problems(pool)).isEmpty();
        }
    }

    /** A runner may exit before the broker has handled its DISCONNECT. */
    private static void awaitOffline(Pool pool) {
        eventually(() ->
                assertThat(view(pool).required("members"))
                        .isNotEmpty()
                        .noneMatch(each -> each.required("connected").asBoolean()));
    }

    private static JsonNode problems(Pool pool) {
        return view(pool).required("problems");
    }

    private static JsonNode view(Pool pool) {
        return JsonMapper.shared().readTree(pool.rotamq("groups", "show", pool.filter, "--json"));
    }

    private TestBroker administered() {
        return TestBroker.durable(directory, "admin.enabled=true", "admin.port=0");
    }

    private static Pool plain(String... options) {
        return new Pool(brokers.broker(), Pool.Kind.PLAIN, options);
    }

    private static int after(Semaphore permits) throws InterruptedException {
        permits.acquire();
        return 200;
    }
}
