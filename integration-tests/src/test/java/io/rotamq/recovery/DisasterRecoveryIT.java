package io.rotamq.recovery;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.RecoveryCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The cases and commands of the disaster-recovery page, on real nodes with an external etcd. {@link
 * FolderRecoveryIT} has those of a cluster folder.
 */
class DisasterRecoveryIT {

    @TempDir private Path directory;
    private RecoveryCluster cluster;
    private Fleet fleet;

    private void start(String... nodes) throws Exception {
        cluster = new RecoveryCluster(directory);
        cluster.start(nodes);
        fleet = new Fleet(cluster);
        cluster.awaitReplicated();
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (fleet != null) {
            fleet.close();
        }
    }

    private void run(String heading, String node, String admin) throws Exception {
        Shell.runDocumented(
                heading,
                Map.of(
                        "NODE",
                        node,
                        "DATA",
                        cluster.data(node).toString(),
                        "BACKUP",
                        directory.resolve("backup-" + node).toString(),
                        "ADMIN",
                        admin));
    }

    @Test
    void everyCommandOfThePageHasATest() throws IOException {
        assertThat(Shell.documented())
                .containsOnlyKeys(
                        "Back up",
                        "Recover from a lost majority",
                        "Restore from backups",
                        "Restore from a surviving disk",
                        "Give up a disk",
                        "Give up a node",
                        "Rebuild a node");
    }

    @Test
    @Tag("full") // seven starts; RegistryWipeTest simulates these orders
    void anEmptyEtcdLosesNothingBesideAnEmptyNodeOrALateOne() throws Exception {
        start("n1", "n2", "n3");
        cluster.settings.add("cluster.bootstrap-wait=10s"); // the default
        fleet.startTraffic();

        cluster.etcd.kill();
        cluster.etcd.wipe();
        cluster.kill("n1");
        cluster.wipe("n1");
        cluster.launch("n1");
        cluster.awaitLaunched("n1");
        cluster.etcd.restart();
        cluster.start();
        fleet.close();
        fleet.publishAtEveryNode();
        cluster.awaitReplicated();

        cluster.kill("n1", "n2", "n3");
        cluster.wipeEtcd();
        fleet.startTraffic();
        cluster.start("n2", "n3");
        fleet.publishAtEveryNode();
        cluster.start("n1");

        fleet.assertNothingLost();
    }

    @Test
    void aSurvivingDiskRestoresTheSessionsOfAllNodes() throws Exception {
        start("n1", "n2", "n3");
        cluster.kill("n1", "n2", "n3");
        cluster.wipe("n1", "n2");
        cluster.settings.add("cluster.prefix=/restored/");
        fleet.startTraffic();
        cluster.launch("n1", "n2");

        run("Restore from a surviving disk", "n3", "");
        cluster.start("n3");

        fleet.assertNothingLost();
    }

    @Test
    @Tag("full")
    void theNewestBackupRestoresEverything() throws Exception {
        start("n1", "n2", "n3");
        run("Back up", "n1", cluster.url("n1"));
        fleet.publishAtEveryNode();
        cluster.awaitReplicated();
        run("Back up", "n2", cluster.url("n2"));
        cluster.kill("n1", "n2", "n3");
        cluster.wipe("n1", "n2", "n3");
        cluster.wipeEtcd();

        run("Restore from backups", "n1", "");
        run("Restore from backups", "n2", "");
        fleet.startTraffic();
        cluster.start("n1", "n2", "n3");

        fleet.assertNothingLost();
    }

    @Test
    @Tag("full")
    void aStoreThatIsInNoBackupWaitsForTheOperator() throws Exception {
        start("n1", "n2", "n3", "n4");
        run("Back up", "n1", cluster.url("n1"));
        // As in a backup of an earlier release: the store of n2 is on n2, n3 and n4.
        DurableFiles.delete(directory.resolve("backup-n1/slots/node-n2"));
        cluster.kill("n1", "n2", "n3", "n4");
        cluster.wipe("n1", "n2", "n3", "n4");
        cluster.wipeEtcd();
        run("Restore from backups", "n1", "");
        cluster.start("n1");

        assertThat(cluster.ready("n1").status()).isEqualTo(503);
        assertThat(cluster.ready("n1").text())
                .contains("waiting for the sessions of n2", "--old-disk");
        assertThat(fleet.publish(cluster.node("n1"))).isFalse();

        run("Give up a disk", "n2", cluster.url("n1"));
        fleet.assertSessionWhole("device-n3");
        fleet.assertSessionWhole("device-n4");
    }

    @Test
    @Tag("full")
    void aStoreWithoutAMajorityKeepsClientsOutUntilTheOperatorGivesItUp() throws Exception {
        start("n1", "n2", "n3", "n4");
        cluster.kill("n1", "n2", "n3", "n4");
        cluster.wipeEtcd();
        // The stores of n1 and n4 have a majority on these two; those of n2 and n3 have none.
        cluster.launch("n1", "n2");
        eventually().until(() -> cluster.node("n1").isRunning());

        eventually()
                .untilAsserted(() ->
                        assertThat(cluster.ready("n1").text())
                                .contains("waiting for the sessions of n2, n3;"));
        assertThat(fleet.publish(cluster.node("n1"))).isFalse();

        run("Give up a node", "n3", cluster.url("n1"));
        eventually()
                .untilAsserted(() ->
                        assertThat(cluster.ready("n1").text())
                                .contains("waiting for the sessions of n2;"));
    }

    @Test
    @Tag("full")
    void aClusterOfAnEmptyNodeGivesWayToNodesThatWereCutOff() throws Exception {
        start("n1", "n2", "n3");
        cluster.node("n2").suspend();
        cluster.node("n3").suspend();
        replaceTheFirstNodeAndEtcd();

        cluster.node("n2").unsuspend();
        cluster.node("n3").unsuspend();

        // It has stored nothing, so it joins by itself.
        cluster.awaitReplicated();
        fleet.assertNothingLost();
    }

    @Test
    @Tag("full")
    void aNodeThatStoredMessagesInTheWrongClusterStopsAndKeepsThem() throws Exception {
        start("n1", "n2", "n3");
        cluster.kill("n2", "n3");
        replaceTheFirstNodeAndEtcd();
        fleet.storeRetained(cluster.node("n1"));

        cluster.start("n2", "n3");

        assertThat(fleet.publish(cluster.node("n1"))).isFalse();
        cluster.kill("n1");
        assertThat(BrokerProcess.refused(cluster.data("n1"), cluster.settingsOf("n1")).complaint())
                .contains("belongs to another cluster", "the nodes with the older data are back")
                .contains(
                        Shell.documented()
                                .get("Rebuild a node")
                                .strip()
                                .replace("\"${DATA:?}\"", "'" + cluster.data("n1") + "'"));
        run("Rebuild a node", "n1", "");
        cluster.start("n1");
        fleet.assertNothingLost();
    }

    private void replaceTheFirstNodeAndEtcd() throws Exception {
        cluster.kill("n1");
        cluster.wipe("n1");
        cluster.wipeEtcd();
        cluster.settings.add("cluster.bootstrap-wait=0s");
        cluster.start("n1");
    }
}
