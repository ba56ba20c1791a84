package io.rotamq.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovery after a {@link PowerCut}. */
class PowerCutTest {
    private static final int ROUNDS = Integer.getInteger("rotamq.crash.rounds", 6);
    private static final long SEED = Long.getLong("rotamq.crash.seed", 1);
    private static final int WRITERS = 3;

    @TempDir Path temporary;
    private final Random random = new Random(SEED);

    @Test
    @Tag("C108")
    void acknowledgedBatchesSurviveAPowerCut() throws IOException {
        Path directory = temporary.resolve("0");
        for (int round = 0; round < ROUNDS; round++) {
            Path next = temporary.resolve(Integer.toString(round + 1));
            Life life = new Life(directory, next, Sync.COMMIT, random);
            Map<Integer, Long> told = life.run(20 + random.nextInt(200));
            assertThat(life.cut.synced()).as("the log file grew with syncs").isPositive();
            Map<Integer, Long> found = check(next, false);
            System.out.println("round " + round + ": told " + told + ", found " + found);
            assertThat(told).isNotEmpty();
            told.forEach((writer, last) ->
                    assertThat(found.get(writer)).isNotNull().isGreaterThanOrEqualTo(last));
            directory = next;
        }
    }

    /** Shows that the simulation does lose unsynced writes. */
    @Test
    void withoutSyncsAPowerCutLosesAcknowledgedBatches() throws IOException {
        Path next = temporary.resolve("next");
        // A cut within the last group would lose only batches that were not acknowledged.
        Random halving =
                new Random(SEED) {
                    @Override
                    public int nextInt(int bound) {
                        return bound / 2;
                    }
                };
        Life life = new Life(temporary.resolve("0"), next, Sync.OS, halving);
        Map<Integer, Long> told = life.run(100);
        Map<Integer, Long> found = check(next, true);
        assertThat(life.cut.synced()).isZero();
        assertThat(told).isNotEmpty();
        assertThat(found).isNotEqualTo(told);
    }

    private static Map<Integer, Long> check(Path directory, boolean reportsLoss) {
        try (RocksDbStore store = RocksDbStore.open(StorageSettings.of(directory, Sync.COMMIT))) {
            assertThat(store.loss().writes() > 0).as("reports a loss").isEqualTo(reportsLoss);
            return Load.check(store);
        }
    }

    /** One run of a store under load, until the power cut. */
    private static final class Life {
        private final Path directory;
        private final Sync sync;
        private final PowerCut cut;
        private final Map<Integer, Long> told = new ConcurrentHashMap<>();

        Life(Path directory, Path copy, Sync sync, Random random) {
            this.directory = directory;
            this.sync = sync;
            this.cut = new PowerCut(copy, random, () -> {});
        }

        /** The batches that were acknowledged before the cut. */
        Map<Integer, Long> run(int groups) {
            cut.after(groups);
            List<Thread> writers = new ArrayList<>();
            try (RocksDbStore store = cut.open(StorageSettings.of(directory, sync))) {
                Map<Integer, Long> last = Load.check(store);
                for (int i = 0; i < WRITERS; i++) {
                    int writer = i;
                    long from = last.getOrDefault(writer, -1L) + 1;
                    writers.add(
                            Thread.ofPlatform()
                                    .start(() -> Load.write(store, writer, from, told::put)));
                }
                await().atMost(Duration.ofMinutes(1)).until(cut::isDark);
                writers.forEach(Thread::interrupt);
            }
            return told;
        }
    }
}
