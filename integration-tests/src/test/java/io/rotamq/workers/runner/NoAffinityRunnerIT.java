package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.Pool.jobs;
import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A runner tells a bad job from a broken service by the jobs that it has seen itself. Without
 * affinity, a job that it gives back may come to another runner.
 */
@Execution(ExecutionMode.CONCURRENT)
class NoAffinityRunnerIT {
    @TempDir private static Path data;
    @AutoClose private static TestBroker broker;

    private final Pool pool =
            new Pool(broker, Pool.Kind.PLAIN)
                    .create("--key=topic-level:2", "--affinity=none", "--max-attempts=2");

    @BeforeAll
    static void start() {
        broker = TestBroker.durable(data, "admin.enabled=true", "admin.port=0");
    }

    @Test
    void aNotFoundThatOnlyOneJobGetsMakesItDead() throws IOException {
        try (var endpoint = new ScriptedEndpoint((job, _) -> job.body().equals("0") ? 404 : 200);
                var _ = pool.work(endpoint.option());
                var _ = pool.work(endpoint.option());
                var _ = pool.work(endpoint.option())) {
            pool.publishInTurn(10, jobs(0, 100));

            pool.awaitDeadLetter("HTTP 404");
            eventually(() -> assertThat(endpoint.bodies()).containsAll(jobs(0, 100)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 500, 503})
    void aRunnerWhoseServiceRefusesEveryJobLosesNone(int status) throws IOException {
        try (var broken = new ScriptedEndpoint((_, _) -> status);
                var working = new ScriptedEndpoint((_, _) -> 200);
                var _ = pool.work(broken.option());
                var _ = pool.work(working.option())) {
            pool.publishInTurn(5, jobs(0, 50));

            working.awaitRequests(50);
            assertThat(broken.bodies()).isNotEmpty();
            List<Integer> done = working.bodies().stream().map(Integer::valueOf).toList();
            assertThat(done).hasSize(50).doesNotHaveDuplicates();
            for (int key = 0; key < 5; key++) {
                int wanted = key;
                assertThat(done.stream().filter(job -> job % 5 == wanted).toList()).isSorted();
            }
        }
    }
}
