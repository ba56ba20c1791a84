package io.rotamq.workers.library;

import io.rotamq.core.port.KeyAffinity;
import io.rotamq.worker.testkit.Adapter;
import io.rotamq.workers.trial.KillTrial;
import io.rotamq.workers.trial.TrialBrokers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LibraryKillTrialIT {
    @TempDir Path directory;

    @Test
    void killedWorkersLoseAndReorderNothing() throws IOException {
        killsLoseAndReorderNothingWithEitherClientAndABacklog(Adapter.PAHO, KillTrial.Kind.STREAM);
    }

    @Test
    void killedWorkersThatShareEveryKeyLoseAndReorderNothing() throws IOException {
        try (TrialBrokers brokers = TrialBrokers.standalone(directory)) {
            KillTrial.run(
                            brokers,
                            TrialWorker.with(Adapter.HIVEMQ),
                            KillTrial.Kind.STREAM,
                            KeyAffinity.NONE,
                            directory)
                    .assertNothingLostOrReordered();
        }
    }

    @ParameterizedTest
    @CsvSource({"HIVEMQ,STREAM", "HIVEMQ,BACKLOG", "PAHO,BACKLOG"})
    @Tag("full")
    void killsLoseAndReorderNothingWithEitherClientAndABacklog(Adapter adapter, KillTrial.Kind kind)
            throws IOException {
        try (TrialBrokers brokers = TrialBrokers.standalone(directory)) {
            KillTrial.run(brokers, TrialWorker.with(adapter), kind, directory)
                    .assertNothingLostOrReordered();
        }
    }

    @Test
    @Tag("full")
    void theLossOfANodeOfThreeLosesAndReordersNothing() throws IOException {
        try (TrialBrokers brokers = TrialBrokers.cluster(directory)) {
            for (Adapter adapter : Adapter.values()) {
                KillTrial.run(
                                brokers,
                                TrialWorker.with(adapter),
                                KillTrial.Kind.NODE_LOSS,
                                directory)
                        .assertNothingLostOrReordered();
            }
        }
    }
}
