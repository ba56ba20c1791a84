package io.rotamq.workers.trial;

import io.rotamq.core.port.KeyAffinity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The examples and the runner on three nodes, of which one is killed. */
class NodeKillsIT {
    @TempDir private static Path data;
    @AutoClose private static TrialBrokers brokers;
    @TempDir private Path directory;

    @BeforeAll
    static void start() throws IOException {
        brokers = TrialBrokers.cluster(data);
    }

    static List<ShippedWorker> workers() {
        return Boolean.getBoolean("rotamq.full")
                ? List.of(ShippedWorker.values())
                : List.of(ShippedWorker.RUNNER_HTTP);
    }

    static List<ShippedWorker> ofPlainGroups() {
        return workers().stream().filter(ShippedWorker::takesPlainGroups).toList();
    }

    @ParameterizedTest
    @MethodSource("ofPlainGroups")
    void aPlainGroupPassesFromAKilledWorkerToOneAtAnotherNode(ShippedWorker worker)
            throws IOException {
        brokers.restore();
        ReplacementTrial.run(brokers, worker, directory, false);
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("ofPlainGroups")
    void aPlainGroupLosesNothingWithItsOnlyWorkerAndThatWorkersNode(ShippedWorker worker)
            throws IOException {
        brokers.restore();
        ReplacementTrial.run(brokers, worker, directory, true);
    }

    @ParameterizedTest
    @MethodSource("workers")
    void losesAndReordersNothingWhenANodeIsKilled(ShippedWorker worker) throws IOException {
        KillTrial.run(brokers, worker, KillTrial.Kind.NODE_LOSS, directory)
                .assertNothingLostOrReordered();
    }

    @ParameterizedTest
    @MethodSource("workers")
    void losesAndReordersNothingWithoutAffinityWhenALeaderIsKilled(ShippedWorker worker)
            throws IOException {
        KillTrial.run(brokers, worker, KillTrial.Kind.NODE_LOSS, KeyAffinity.NONE, directory)
                .assertNothingLostOrReordered();
    }
}
