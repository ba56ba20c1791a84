package io.rotamq.bench.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A flip that hit nothing would let a round pass without its fault. */
class LogDamageTest {
    private static final int USED = 100;

    @TempDir Path data;

    @Test
    void flipsOneBitInTheWrittenPartOfOneSegment() throws IOException {
        Path log = Files.createDirectories(data.resolve("replication/groups/a/current"));
        List<String> files = List.of("log_0-9", "log_10-19", "log_inprogress_20", "raft-meta");
        byte[] intact = new byte[10 * USED];
        Arrays.fill(intact, 0, USED, (byte) 7);
        SplittableRandom random = new SplittableRandom(1);
        Set<String> hit = new HashSet<>();

        for (int i = 0; i < 40; i++) {
            for (String file : files) {
                Files.write(log.resolve(file), intact);
            }
            LogDamage.flipBit(data, random);

            List<Integer> flipped = new ArrayList<>();
            for (String file : files) {
                byte[] now = Files.readAllBytes(log.resolve(file));
                if (!Arrays.equals(intact, now)) {
                    assertThat(Arrays.mismatch(intact, now)).isLessThan(USED);
                    flipped.add(new BigInteger(1, intact).xor(new BigInteger(1, now)).bitCount());
                    hit.add(file);
                }
            }
            assertThat(flipped).containsExactly(1);
        }
        assertThat(hit).containsExactlyInAnyOrder("log_0-9", "log_10-19", "log_inprogress_20");
    }

    @Test
    void failsWithoutARaftLog() {
        assertThatIllegalStateException()
                .isThrownBy(() -> LogDamage.flipBit(data, new SplittableRandom(1)))
                .withMessageContaining("no Raft log");
    }
}
