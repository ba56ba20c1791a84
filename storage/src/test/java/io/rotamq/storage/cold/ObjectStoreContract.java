package io.rotamq.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What every object store does. */
abstract class ObjectStoreContract {
    abstract ObjectStore open();

    @Test
    void readsRangesOfTheLatestContent() throws IOException {
        try (ObjectStore objects = open()) {
            objects.put("a/b/c", new byte[] {9});
            objects.put("a/b/c", new byte[] {0, 1, 2, 3});

            assertThat(objects.get("a/b/c", 1, 2)).containsExactly(1, 2);
            assertThat(objects.get("a/b/c", 3, 8)).containsExactly(3);
        }
    }

    @Test
    void readsAnEmptyObject() throws IOException {
        try (ObjectStore objects = open()) {
            objects.put("empty", new byte[0]);
            assertThat(objects.get("empty", 0, 1)).isEmpty();
        }
    }

    @Test
    void deletesOnlyTheNamedObjectAndAcceptsARepeat() throws IOException {
        try (ObjectStore objects = open()) {
            objects.put("d/one", new byte[] {1});
            objects.put("d/two", new byte[] {2});
            objects.delete("d/one");
            objects.delete("d/one");
            objects.delete("never/written");

            assertThatThrownBy(() -> objects.get("d/one", 0, 1))
                    .isInstanceOf(NoSuchFileException.class);
            assertThat(objects.get("d/two", 0, 1)).containsExactly(2);
        }
    }

    @Test
    void carriesALogThroughOffloadReplayAndRetention(@TempDir Path data) throws IOException {
        ObjectStore objects = open();
        try (TierFixture fixture =
                new TierFixture(data, objects, TierFixture.policy(12_000, 0, Duration.ZERO))) {
            fixture.append(25_000);
            fixture.maintain();
            assertThat(fixture.tier.status().problem()).isEmpty();
            assertThat(fixture.localStart()).isGreaterThan(20_000);
            fixture.assertRetainsFrom(0);
            assertThat(fixture.tier.status().bytes(TierOperation.READ))
                    .as("each block is downloaded once")
                    .isEqualTo(fixture.tier.status().bytes(TierOperation.UPLOAD));
            String oldest = ((TieredLog) fixture.log).segmentAt(0).key();

            fixture.trim(19_000);
            fixture.maintain();

            fixture.assertRetainsFrom(19_000);
            assertThat(fixture.tier.pendingDeletions()).isZero();
            assertThatThrownBy(() -> objects.get(oldest, 0, 1))
                    .isInstanceOf(NoSuchFileException.class);
        }
    }
}
