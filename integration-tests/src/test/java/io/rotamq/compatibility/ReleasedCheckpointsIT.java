package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleCheckpoints.event;
import static io.rotamq.compatibility.SampleCheckpoints.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.Outcome;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.DeadLetter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A worker continues from what a release's library stored ({@link SampleCheckpoints}), and the
 * runner from what a release's runner stored ({@link SampleRunner}).
 */
@Timeout(180)
class ReleasedCheckpointsIT {
    @TempDir Path directory;
    private final List<Event> applied = new ArrayList<>();
    private final List<Long> fencingTokens = new ArrayList<>();

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "FIRST")
    void anSqliteFileOpensWhole(Release release) throws Exception {
        release.unpack("worker.zip", directory);

        try (JdbcStore store = JdbcStore.open(directory.resolve(SampleCheckpoints.SQLITE))) {
            assertWhole(store);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "FIRST")
    void postgresTablesOpenWhole(Release release) throws Exception {
        release.unpack("worker.zip", directory);

        try (JdbcStore store = JdbcStore.open(SampleCheckpoints.loadDump(directory))) {
            assertWhole(store);
        }
    }

    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void theRunnerAppliesEachJobOnceInSqlite(Release release) throws Exception {
        release.unpack("runner.zip", directory);

        SampleRunner.assertWhole(directory, SampleRunner.Database.SQLITE);
    }

    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void theRunnerAppliesEachJobOnceInPostgres(Release release) throws Exception {
        release.unpack("runner.zip", directory);

        SampleRunner.assertWhole(directory, SampleRunner.Database.POSTGRES);
    }

    private void assertWhole(JdbcStore store) {
        Gate<JdbcTransaction> gate =
                Gate.ordered(store, Bootstrap.startAt(1))
                        .build((event, transaction) -> {
                            applied.add(event);
                            fencingTokens.add(transaction.fencingToken());
                        });
        DeviceKey stopped = new DeviceKey("stopped", 0);
        assertThat(store.stopped(10))
                .extracting(Checkpoint::key, Checkpoint::stopReason)
                .containsExactly(tuple(stopped, "the handler failed"));
        assertThat(gate.offer(event("steady", 0, 3))).isEqualTo(Outcome.DUPLICATE);
        assertThat(gate.offer(Event.of("steady", 2, "changed"))).isEqualTo(Outcome.CONFLICT);
        assertThat(store.deadLetters(10))
                .extracting(letter -> letter.message().text())
                .containsExactly("garbage", "changed");
        assertThat(store.deadLetters(1)).map(DeadLetter::reason).containsExactly("undecodable");

        gate.offer(event("steady", 0, 4));
        gate.offer(event("steady", 1, 2));
        gate.offer(event("gap", 0, 2));
        gate.resume(stopped);
        gate.sweep();

        assertThat(applied)
                .map(Event::id)
                .containsExactly(
                        "steady/0/4", "steady/1/2", "gap/0/2", "gap/0/3", "gap/0/4", "stopped/0/1");
        for (Event event : applied) {
            assertThat(event.message())
                    .usingRecursiveComparison()
                    .isEqualTo(message(event.device() + " " + event.sequence()));
        }
        assertThat(fencingTokens.getFirst()).as("after three recorded leases").isGreaterThan(3);
    }
}
