package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What a release's replicated cluster stored ({@link SampleCluster}) opens whole. */
class ReleasedClusterIT {
    private static final String HOST = "127.0.0.1";

    @TempDir Path directory;

    /** The short run leaves out the oldest: each takes a cluster of processes. */
    static List<Release> releases() {
        return Release.SECOND.andLater();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void dataDirectoriesOpenWholeWithTheReleasesRecordsInEtcd(Release release) throws Exception {
        release.unpack("replicated.zip", directory);
        try (SampleCluster cluster =
                new SampleCluster(directory, SampleCluster.restoreEtcd(directory))) {
            cluster.startAt(HOST);

            cluster.assertWhole("retained/kept", "retained/after-backup");
            if (release == Release.PREVIOUS) {
                ReleasedNames.assertKept("replication.txt", cluster.probe());
            }
        }
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "FIRST")
    void dataDirectoriesOpenWholeWithAnEmptyEtcd(Release release) throws Exception {
        release.unpack("replicated.zip", directory);

        assertWholeWithAnEmptyEtcd("retained/kept", "retained/after-backup");
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "FIRST")
    void backupsRestoreWhole(Release release) throws Exception {
        release.unpack("replicated.zip", directory);
        for (String node : SampleCluster.NODES) {
            Path data = directory.resolve(node);
            Files.move(data, directory.resolve(node + ".lost"));
            Cli.output("restore", data + ".backup", "--data=" + data);
        }

        assertWholeWithAnEmptyEtcd("retained/kept");
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "FIRST")
    void dataDirectoriesMoveWholeToAClusterFolder(Release release) throws Exception {
        release.unpack("replicated.zip", directory);
        try (SampleCluster cluster = new SampleCluster(directory, null)) {
            cluster.startFromFolder();

            cluster.assertWhole("retained/kept", "retained/after-backup");
        }
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "FIRST")
    void aStreamIsWholeAfterItIsGatheredIntoOneSlot(Release release) throws Exception {
        release.unpack("replicated.zip", directory);
        try (SampleCluster cluster =
                new SampleCluster(directory, SampleCluster.restoreEtcd(directory))) {
            cluster.startAt(HOST);

            assertThat(cluster.gatherStream()).containsPattern("SLOT\\n(.* 0\\n){3}");

            cluster.assertWhole("retained/kept", "retained/after-backup");
        }
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void aClusterFolderStartsWithItsDataAndItsOwnEtcd(Release release) throws Exception {
        release.unpack("folder.zip", directory);

        assertFolderWhole(release);
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void theBackupOfOneNodeOfAFolderRestoresWhole(Release release) throws Exception {
        release.unpack("folder.zip", directory);
        restoreFolder("backup");

        assertFolderWhole(release);
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void theBackupArchiveOfAFolderRestoresWhole(Release release) throws Exception {
        release.unpack("folder.zip", directory);
        restoreFolder(SampleBroker.ARCHIVE);

        assertFolderWhole(release);
    }

    private void restoreFolder(String backup) throws Exception {
        for (String node : SampleCluster.NODES) {
            Files.move(directory.resolve(node), directory.resolve(node + ".lost"));
        }
        Cli.output("restore", directory + "/" + backup, "--data=" + directory.resolve("n1"));
    }

    private void assertFolderWhole(Release release) throws Exception {
        try (SampleFolder cluster = new SampleFolder(directory)) {
            cluster.startAll();

            cluster.assertWhole();
            if (release.isAtLeast(Release.FIFTH)) {
                cluster.assertParkedJobs();
            }
            if (release.isAtLeast(Release.SEVENTH)) {
                cluster.assertGroupsAndHandedOverJobs();
            }
        }
    }

    private void assertWholeWithAnEmptyEtcd(String... retained) throws Exception {
        try (SampleCluster cluster = new SampleCluster(directory, EtcdProcess.start(directory))) {
            cluster.startAt(HOST);

            cluster.assertWhole(retained);
        }
    }
}
