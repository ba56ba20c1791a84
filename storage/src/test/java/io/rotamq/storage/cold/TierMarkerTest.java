package io.rotamq.storage.cold;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cold tier in a directory that is replaced by an empty one, as when its volume is unmounted. */
class TierMarkerTest {
    @TempDir Path directory;
    private Path mountPoint;
    private TierFixture fixture;

    @BeforeEach
    void start() throws IOException {
        mountPoint = Files.createDirectory(directory.resolve("archive"));
        Files.createDirectory(directory.resolve("hidden"));
        fixture = open(mountPoint);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 50})
    void uploadsNothingToAnUnmountedDirectoryAndCatchesUpAfterTheMount(int before)
            throws IOException {
        offload(before);
        toggleMount();
        offload(100 - before);
        assertRefusesTheMountPoint();
        fixture.restart();
        fixture.maintain();
        assertRefusesTheMountPoint();

        toggleMount();
        fixture.maintain();

        assertHealthyWithSegments(7);
    }

    @Test
    void keepsItsDeletionsUntilTheDirectoryIsMounted() throws IOException {
        offload(100);
        toggleMount();
        fixture.trim(100);
        fixture.maintain();
        assertThat(fixture.tier.pendingDeletions()).isEqualTo(7);
        assertThat(fixture.tier.status().problem()).contains("cannot delete");

        toggleMount();
        fixture.maintain();

        assertThat(segments()).isEmpty();
        assertThat(fixture.tier.status().problem()).isEmpty();
    }

    @Test
    void reportsAnOutageWhileIdle() throws IOException {
        offload(0);
        toggleMount();
        fixture.now = fixture.now.plusSeconds(31);
        fixture.maintain();
        assertRefusesTheMountPoint();
    }

    @Test
    void keepsRecordsLocalIfTheMarkerVanishesDuringTheirUpload() throws IOException {
        fixture.close();
        MemoryObjectStore bucket = new MemoryObjectStore();
        fixture = new TierFixture(directory.resolve("other"), bucket, TierFixture.SMALL);
        bucket.afterUpload = bucket.contents::clear;
        offload(100);

        assertThat(fixture.localStart()).isZero();
        assertThat(fixture.tier.status().problem()).contains("marker");
    }

    @Test
    void recognisesATierOfAnEarlierReleaseByItsSegments() throws IOException {
        offload(50);
        deleteMarkers();
        Batch forget = new Batch();
        forget.delete(Store.Kind.META, "cold/marker".getBytes(UTF_8));
        Blocking.write(fixture.store, forget);
        toggleMount();
        fixture.restart();
        offload(50);
        assertRefusesTheMountPoint();

        toggleMount();
        fixture.maintain();

        assertHealthyWithSegments(7);
    }

    @Test
    void replacesADeletedMarkerIfTheSegmentsAreThere() throws IOException {
        offload(50);
        deleteMarkers();
        offload(50);
        fixture.maintain();
        assertHealthyWithSegments(7);
    }

    @Test
    void usesAnEmptyTierOnceTheOperatorAcceptsIt() throws IOException {
        offload(50);
        toggleMount();
        offload(50);
        assertRefusesTheMountPoint();

        Files.createFile(mountPoint.resolve("rotamq-accept"));
        fixture.maintain();

        assertThat(fixture.tier.status().problem()).isEmpty();
        assertThat(segments()).hasSize(5);
        fixture.assertReads(20, 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 50})
    void movesToAnEmptyLocationOnlyWithoutSegments(int records) throws IOException {
        offload(records);
        fixture.close();
        fixture = open(directory.resolve("hidden"));
        fixture.maintain();
        assertThat(fixture.tier.status().problem().isEmpty()).isEqualTo(records == 0);
    }

    @Test
    void aNewLeaderNoticesThatItsDirectoryIsNotShared() throws IOException {
        offload(0);
        try (RocksDbStore slot =
                        RocksDbStore.open(StorageSettings.of(directory.resolve("slot"), Sync.OS));
                TierFixture sharing = node("n2", mountPoint);
                TierFixture separate = node("n3", mountPoint)) {
            lead(fixture, slot);
            lead(sharing, slot);
            assertThat(sharing.tier.status().problem()).isEmpty();

            toggleMount();
            separate.maintain();
            assertThat(separate.tier.status().problem()).isEmpty();
            lead(separate, slot);
            assertThat(separate.tier.status().problem()).contains("the same on all nodes");
        }
    }

    private static void lead(TierFixture node, RocksDbStore slot) {
        TieredStore led = node.tier.attach(slot, slot::log);
        node.maintain();
        node.tier.detach(led);
    }

    private TierFixture open(Path root) throws IOException {
        return node("n1", root);
    }

    private TierFixture node(String name, Path root) throws IOException {
        return new TierFixture(
                directory.resolve(name), new DirectoryObjectStore(root), TierFixture.SMALL);
    }

    private void offload(int records) throws IOException {
        fixture.append(records);
        fixture.maintain();
    }

    private void toggleMount() throws IOException {
        Path aside = Files.move(mountPoint, directory.resolve("aside"));
        Files.move(directory.resolve("hidden"), mountPoint);
        Files.move(aside, directory.resolve("hidden"));
    }

    private void deleteMarkers() throws IOException {
        for (Path file : DurableFiles.list(mountPoint)) {
            if (Files.isRegularFile(file)) {
                Files.delete(file);
            }
        }
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.walk(mountPoint)) {
            return files.filter(file -> file.toString().endsWith(".segment")).toList();
        }
    }

    private void assertRefusesTheMountPoint() {
        assertThat(mountPoint).isEmptyDirectory();
        assertThat(fixture.tier.status().problem())
                .contains(mountPoint + " lacks this broker's marker", "rotamq-accept");
    }

    private void assertHealthyWithSegments(int count) throws IOException {
        assertThat(fixture.tier.status().problem()).isEmpty();
        assertThat(segments()).hasSize(count);
        fixture.assertRetainsFrom(0);
    }
}
