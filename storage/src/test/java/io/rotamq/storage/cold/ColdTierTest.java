package io.rotamq.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ColdTierTest {
    @TempDir Path directory;
    private final MemoryObjectStore objects = new MemoryObjectStore();
    private TierFixture fixture;

    private void start(TierPolicy policy, int records) throws IOException {
        fixture = new TierFixture(directory.resolve("store"), objects, policy);
        fixture.append(records);
    }

    /** Offsets 0 to 69 in seven segments, 70 to 99 local. */
    private void startOffloaded() throws IOException {
        start(TierFixture.SMALL, 100);
        fixture.maintain();
    }

    private Path backup() {
        Path target = directory.resolve("backup");
        fixture.store.backup(target);
        return target;
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void offloadsFullSegmentsBeyondTheLocalSize() throws IOException {
        startOffloaded();
        fixture.restart();

        assertThat(objects.segments()).hasSize(7);
        assertThat(fixture.localStart()).isEqualTo(70);
        for (int from = 0; from <= 100; from++) {
            fixture.assertReads(from, from);
        }
        long bytes =
                objects.data().stream().mapToLong(key -> objects.contents.get(key).length).sum();
        assertThat(ColdUsage.byLog(visitor -> fixture.store.forEach(Store.Kind.META, visitor)))
                .isEqualTo(fixture.tier.usage())
                .containsEntry(TierFixture.LOG, new ColdUsage(7, 70, bytes));
    }

    @Test
    void offloadsOldRecordsButKeepsTheLastOneLocal() throws IOException {
        start(TierFixture.SMALL, 5);
        fixture.maintain();
        assertThat(objects.data()).isEmpty();

        fixture.now = Instant.EPOCH.plus(TierFixture.LOCAL_AGE);
        fixture.maintain();

        assertThat(fixture.localStart()).isEqualTo(4);
        fixture.assertRetainsFrom(0);
    }

    @Test
    void offloadsEveryFullSegmentWhenTheDiskIsNearlyFull() throws IOException {
        startOffloaded();
        fixture.reserve = Long.MAX_VALUE / 4;
        fixture.restart();
        await().until(() -> fixture.store.state() instanceof Store.State.NearlyFull);

        fixture.maintain();

        assertThat(fixture.localStart()).isEqualTo(90);
        fixture.assertRetainsFrom(0);
    }

    @Test
    void opensAppendsAndTrimsDuringAnOutageAndCatchesUpAfterIt() throws IOException {
        startOffloaded();
        objects.down = () -> true;
        fixture.restart();
        fixture.append(50);
        assertThat(fixture.trim(15)).isEqualTo(15);
        fixture.maintain();
        fixture.assertReads(70, 70);
        assertThatThrownBy(() -> fixture.assertReads(15, 15))
                .hasMessageContaining("connection refused");
        assertThat(fixture.tier.status().problem())
                .contains("cannot upload", "cannot read", "cannot delete");

        objects.down = () -> false;
        fixture.now = Instant.EPOCH.plusSeconds(60);
        fixture.maintain();

        fixture.assertRetainsFrom(15);
        assertThat(fixture.localStart()).isEqualTo(120);
        assertThat(objects.segments()).hasSize(11);
        assertThat(fixture.tier.status().problem()).isEmpty();
    }

    @Test
    void reportsAnUploadThatHangsUntilItEnds() throws IOException {
        start(TierFixture.SMALL, 35);
        List<String> problems = new ArrayList<>();
        objects.afterUpload =
                () -> {
                    fixture.now = fixture.now.plus(TierStatus.MAX_SILENCE).plusSeconds(1);
                    problems.add(fixture.tier.status().problem());
                };
        fixture.maintain();

        assertThat(problems)
                .containsExactly("the cold tier cannot upload: no progress for more than 120 s");
        assertThat(fixture.tier.status().problem()).isEmpty();
    }

    @Test
    void deletesALogDuringAnOutageAndItsObjectsAfterARestart() throws IOException {
        startOffloaded();
        objects.down = () -> true;
        Blocking.call(answer -> fixture.log.delete(fixture.epoch, answer));
        fixture.restart();
        objects.down = () -> false;
        fixture.maintain();

        assertThat(objects.data()).isEmpty();
        assertThat(fixture.tier.pendingDeletions()).isZero();
    }

    @Test
    void leavesNoObjectOfALogDeletedDuringAnUpload() throws IOException {
        start(TierFixture.SMALL, 100);
        objects.afterUpload =
                () -> Blocking.call(answer -> fixture.log.delete(fixture.epoch, answer));
        fixture.maintain();

        assertThat(objects.data()).isEmpty();
        assertThat(fixture.tier.usage()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 10, 25, 100})
    void doesNotReviveRecordsTrimmedDuringTheirUpload(int to) throws IOException {
        start(TierFixture.SMALL, 100);
        objects.afterUpload = () -> fixture.trim(to);
        fixture.maintain();
        fixture.restart();

        fixture.assertRetainsFrom(to);
    }

    @Test
    void ignoresTheTrimAndDeleteOfAFencedOwner() throws IOException {
        startOffloaded();
        fixture.restart();
        assertThatThrownBy(() -> Blocking.call(answer -> fixture.log.trim(1, 50, answer)))
                .hasMessageContaining("another owner");
        assertThatThrownBy(() -> Blocking.call(answer -> fixture.log.delete(1, answer)))
                .hasMessageContaining("another owner");
        fixture.maintain();

        fixture.assertRetainsFrom(0);
    }

    @Test
    void finishesTheLocalTrimThatACrashInterrupted() throws IOException {
        start(TierFixture.SMALL, 35);
        objects.afterUpload =
                () ->
                        Blocking.call(answer ->
                                fixture.store
                                        .log(TierFixture.LOG)
                                        .takeover(++fixture.epoch, answer));
        fixture.maintain();
        assertThat(fixture.localStart()).as("the trim was fenced").isZero();
        List<String> uploaded = objects.segments();

        fixture.restart();
        fixture.maintain();

        assertThat(fixture.localStart()).isEqualTo(10);
        assertThat(objects.segments()).isEqualTo(uploaded);
        fixture.assertRetainsFrom(0);
    }

    @Test
    void detectsDamageInEveryByteOfAnObject() throws IOException {
        startOffloaded();
        String key = objects.segments().getFirst();
        byte[] content = objects.contents.get(key);
        for (int i = content.length - 1; i >= 0; i--) { // the index first, before it is cached
            content[i] ^= 1;
            assertThatThrownBy(() -> Blocking.read(fixture.log, 0, 1))
                    .hasMessageContaining(key + " is damaged");
            content[i] ^= 1;
        }
        fixture.assertRetainsFrom(0);
    }

    @Test
    void reportsALostObjectAndDoesNotSkipIt() throws IOException {
        startOffloaded();
        fixture.trim(10);
        fixture.maintain();
        String key = objects.segments().getFirst();
        byte[] content = objects.contents.remove(key);

        assertThatThrownBy(() -> Blocking.read(fixture.log, 0, 1))
                .hasMessageContaining(key + " with offsets 10 to 19 is missing");
        objects.contents.put(key, content);
        fixture.assertRetainsFrom(10);
    }

    @Test
    void restoredBackupSkipsOnlySegmentsThatRetentionDeletedSince() throws IOException {
        startOffloaded();
        Path backup = backup();
        fixture.append(50);
        fixture.trim(35);
        fixture.maintain();

        fixture.restartFrom(backup);
        fixture.append(20);
        fixture.maintain();

        fixture.assertRetainsFrom(30);
    }

    @Test
    void deleteDelayKeepsABackupComplete() throws IOException {
        start(TierFixture.policy(10, 20, Duration.ofMinutes(5)), 100);
        fixture.maintain();
        Path backup = backup();
        fixture.trim(100);
        fixture.maintain();
        fixture.restartFrom(backup);
        fixture.assertRetainsFrom(0);

        fixture.trim(100);
        fixture.maintain();
        fixture.now = Instant.EPOCH.plusSeconds(300);
        fixture.maintain();
        assertThat(objects.segments()).isEmpty();
    }

    @Test
    void restoringABackupFromDuringAnUploadLeavesALaterBackupComplete() throws IOException {
        start(TierFixture.policy(10, 20, Duration.ofMinutes(5)), 100);
        Path during = directory.resolve("during");
        objects.afterUpload =
                () -> {
                    if (!during.toFile().exists()) {
                        fixture.store.backup(during);
                    }
                };
        fixture.maintain();
        fixture.now = Instant.EPOCH.plusSeconds(300);
        Path later = backup();

        fixture.restartFrom(during);
        fixture.maintain();
        fixture.restartFrom(later);

        fixture.assertRetainsFrom(0);
    }

    @Test
    void readsWithoutGapsWhileRecordsAreBeingOffloaded() throws IOException {
        start(TierFixture.SMALL, 3_000);
        CompletableFuture<Void> offloading = CompletableFuture.runAsync(fixture::maintain);
        do {
            long boundary = fixture.localStart();
            assertThat(Blocking.read(fixture.log, boundary, 1).entries().getFirst().offset())
                    .isEqualTo(boundary);
        } while (!offloading.isDone());
        offloading.join();
        fixture.assertRetainsFrom(0);
    }

    static IntStream seeds() {
        return IntStream.range(0, Boolean.getBoolean("rotamq.full") ? 40 : 3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void losesNoRecordAndLeaksNoObjectUnderFailuresAndRestarts(int seed) throws IOException {
        Random random = new Random(seed);
        start(TierFixture.SMALL, 0);
        long first = 0;
        for (int step = 0; step < 50; step++) {
            fixture.append(random.nextInt(40));
            if (random.nextInt(4) == 0) {
                first = random.nextLong(first, fixture.end() + 1);
                fixture.trim(first);
            }
            objects.down = () -> random.nextInt(8) == 0;
            fixture.maintain();
            objects.down = () -> false;
            if (random.nextInt(8) == 0) {
                fixture.restart();
            }
            fixture.assertRetainsFrom(first);
        }
        fixture.trim(fixture.end());
        fixture.maintain();
        assertThat(objects.segments()).isEmpty();
    }
}
