package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The jobs that a runner holds beside those that it runs. */
class PrefetchIT {
    @TempDir private static Path store;
    @AutoClose private static TestBroker broker;

    private final Pool pool = new Pool(broker, Pool.Kind.PLAIN);
    private final int metricsPort = FreePort.take();
    private final Semaphore answers = new Semaphore(0);

    @BeforeAll
    static void start() {
        broker = TestBroker.durable(store, "admin.enabled=true", "admin.port=0");
    }

    @ParameterizedTest
    @CsvSource({
        "--affinity=hash,                  --concurrency=2,              2",
        "--affinity=none,                  --concurrency=2,              0",
        "--affinity=none,                  --concurrency=2 --prefetch=3, 3",
        "--affinity=none --max-running=10, --concurrency=2 --prefetch=3, 0"
    })
    void withoutAffinityARunnerPrefetchesOnlyOnRequest(String group, String runner, int waiting)
            throws IOException {
        pool.create("--key=topic-level:2", Commands.words(group));
        pool.publishInTurn(20, Pool.jobs(0, 20));
        try (var endpoint = endpoint();
                var _ = work(endpoint, runner)) {
            awaitHeld(2, waiting);

            answers.release();
            endpoint.awaitRequests(3);
            awaitHeld(2, waiting);
        }
    }

    @Test
    void aSwitchOfTheAffinityAppliesToARunnerThatIsConnected() throws IOException {
        pool.create("--key=topic-level:2", "--affinity=none");
        pool.publishInTurn(20, Pool.jobs(0, 20));
        try (var endpoint = endpoint();
                var _ = work(endpoint, "--concurrency=1")) {
            awaitHeld(1, 0);

            pool.set("--affinity=hash");
            awaitHeld(1, 1);

            pool.set("--affinity=none");
            answers.release(2);
            endpoint.awaitRequests(3);
            awaitHeld(1, 0);
        }
    }

    @Test
    void withoutAffinityABatchStillFillsWhileTheOneBeforeItRuns() throws IOException {
        pool.create("--key=topic-level:2", "--affinity=none");
        pool.publishInTurn(1, Pool.jobs(0, 1));
        try (var endpoint = endpoint();
                var _ = work(endpoint, "--batch=10")) {
            endpoint.awaitRequests(1);
            pool.publishInTurn(50, Pool.jobs(0, 50));
            awaitHeld(1, 19);

            for (int batch = 2; batch <= 4; batch++) {
                answers.release();
                endpoint.awaitRequests(batch);
                awaitHeld(10, 10);
            }
        }
    }

    private ScriptedEndpoint endpoint() throws IOException {
        return new ScriptedEndpoint((_, _) -> {
            answers.acquire();
            return 200;
        });
    }

    private RunningWork work(ScriptedEndpoint endpoint, String options) {
        return pool.work(
                "--drain-timeout=0s",
                "--metrics=" + metricsPort,
                Commands.words(options),
                endpoint.option());
    }

    private void awaitHeld(int running, int waiting) {
        URI metrics = URI.create("http://127.0.0.1:" + metricsPort + "/metrics");
        eventually(() ->
                assertThat(metrics.toURL().openStream())
                        .asString(UTF_8)
                        .contains(
                                "rotamq_work_jobs_running " + running + "\n",
                                "rotamq_work_jobs_waiting " + waiting + "\n"));
    }
}
