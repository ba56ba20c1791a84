package io.rotamq.worker;

import io.rotamq.worker.testkit.Fixtures;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PoolSimulationTest {
    private final Logger log = Logger.getLogger("io.rotamq.worker");

    @Test
    void noEffectIsReorderedLostOrRepeatedAndThePoolNeverStalls() {
        Long only = Long.getLong("seed");
        log.setLevel(Level.OFF);
        try {
            (only != null ? LongStream.of(only) : LongStream.range(0, Fixtures.FULL ? 10_000 : 300))
                    .forEach(PoolSimulationTest::run);
        } finally {
            log.setLevel(null);
        }
    }

    private static void run(long seed) {
        try {
            new PoolSimulation(seed).run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("repeat with -Dseed=" + seed, e);
        }
    }
}
