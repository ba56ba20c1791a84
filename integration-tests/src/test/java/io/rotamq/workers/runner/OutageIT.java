package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.Pool.jobs;
import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.process.FreePort;
import io.rotamq.workers.trial.TrialBrokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An endpoint or command that fails every job uses up no job's attempts. */
@Execution(ExecutionMode.CONCURRENT)
@ParameterizedClass
@EnumSource(Pool.Kind.class)
class OutageIT {
    private static final String STATUS = "--status-interval=50ms";

    @TempDir private static Path data;
    @AutoClose private static TrialBrokers brokers;
    @TempDir private Path directory;

    private final Pool pool;
    private final AtomicBoolean broken = new AtomicBoolean(true);
    private final CountDownLatch published = new CountDownLatch(1);
    private final Set<String> done = ConcurrentHashMap.newKeySet();

    OutageIT(Pool.Kind kind) {
        pool = new Pool(brokers.broker(), kind, "--max-attempts=1");
    }

    @BeforeAll
    static void start() {
        brokers = TrialBrokers.standalone(data);
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 405})
    void aDeployThatRefusesEveryJobLosesNone(int status) throws IOException {
        try (var endpoint = failing(status);
                var work = pool.work("-c4", STATUS, endpoint.option())) {
            pool.publish(jobs(0, 200));
            published.countDown();
            work.awaitLog("paused: the endpoint ").awaitLog("the URL: HTTP " + status);
            endpoint.awaitRequests(40);
            broken.set(false);

            work.awaitLog("200 done, 0 retried, 0 dead");
            assertThat(done).containsExactlyInAnyOrderElementsOf(jobs(0, 200));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {503, 0})
    void aProxyWithoutItsEndpointStopsCostingAttempts(int status) throws IOException {
        pool.set("--max-attempts=2", "--retry-delay=2s");
        try (var endpoint = failing(status);
                var work = pool.work(STATUS, endpoint.option())) {
            pool.publish(jobs(0, 30));
            published.countDown();
            work.awaitLog("paused: ");
            broken.set(false);

            work.awaitLog("30 done");
        }
    }

    @Test
    void aNotFoundThatOnlySomeJobsGetIsDeadAlsoIfManyComeInARow() throws IOException {
        try (var endpoint =
                        new ScriptedEndpoint(
                                (job, _) -> Integer.parseInt(job.body()) < 20 ? 404 : 200);
                var work = pool.work(STATUS, endpoint.option())) {
            pool.publish(jobs(0, 25));

            work.awaitLog("5 done, 0 retried, 20 dead");
            pool.awaitDeadLetter("HTTP 404");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"key_shared", "exclusive"})
    void aPausedRunnerLeavesItsJobsToAnotherAndStopsAtOnce(String type) throws IOException {
        pool.set("--type=" + type);
        try (var endpoint = new ScriptedEndpoint((_, _) -> 200);
                var paused =
                        pool.work(
                                "--drain-timeout=1h",
                                "--http=http://127.0.0.1:" + FreePort.take())) {
            pool.publish(jobs(0, 10));
            paused.awaitLog("paused: cannot connect");
            try (var _ = pool.work(endpoint.option())) {
                endpoint.awaitRequests(10);
            }

            assertThat(endpoint.bodies()).isEqualTo(jobs(0, 10));
            assertThat(paused.requestStop().exitStatus()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"#!/no/such/interpreter", "#!/usr/bin/env no-such-program"})
    void aCommandThatCannotBeStartedPausesUntilItCan(String firstLine) throws IOException {
        Path command = script("job", firstLine);
        try (var work = pool.work(STATUS, "--", command)) {
            pool.publish(List.of("a", "b"));
            work.awaitLog("paused: ");
            Files.move(script("fixed", "#!/bin/sh"), command, StandardCopyOption.ATOMIC_MOVE);

            eventually(() -> assertThat(work.log()).contains("2 done, 0 retried", "resumed"));
        }
    }

    private Path script(String name, String firstLine) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), firstLine + "\n"),
                PosixFilePermissions.fromString("rwx------"));
    }

    private ScriptedEndpoint failing(int status) throws IOException {
        return new ScriptedEndpoint((job, _) -> {
            published.await();
            if (broken.get()) {
                return status;
            }
            done.add(job.body());
            return 200;
        });
    }
}
