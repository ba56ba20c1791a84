package io.rotamq.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.Store;
import io.rotamq.storage.KindSize;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpaceTest {
    @Test
    void offloadingAndRetentionFreeTheFilesOfANearlyFullDisk(@TempDir Path directory)
            throws IOException {
        try (TierFixture fixture =
                new TierFixture(
                        directory,
                        new MemoryObjectStore(),
                        TierFixture.policy(5_000, 100_000, Duration.ZERO))) {
            fixture.append(50_000);
            fixture.reserve = Long.MAX_VALUE / 4;
            fixture.restart();
            long before = logFileBytes(fixture);
            assertThat(before).isGreaterThan(4_000_000);
            await().until(() -> fixture.store.state() instanceof Store.State.NearlyFull);

            fixture.maintain();

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(logFileBytes(fixture)).isLessThan(before / 4));
            fixture.assertRetainsFrom(0);

            // The remaining records are now in the last level, which is compacted differently.
            fixture.trim(fixture.end());
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(logFileBytes(fixture)).isLessThan(10_000));
        }
    }

    private static long logFileBytes(TierFixture fixture) {
        return fixture.store.sizes().stream()
                .filter(size -> size.kind() == Store.Kind.LOG)
                .mapToLong(KindSize::fileBytes)
                .sum();
    }
}
