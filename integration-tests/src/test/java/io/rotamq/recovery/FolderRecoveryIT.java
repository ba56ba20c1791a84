package io.rotamq.recovery;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.RecoveryCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The worst days of a cluster from a folder, by the manual's steps, on real nodes. */
@Tag("full")
@Timeout(500)
class FolderRecoveryIT {
    private static final String[] ALL = {"n1", "n2", "n3"};

    @TempDir private Path directory;
    private RecoveryCluster cluster;
    private Fleet fleet;

    @BeforeEach
    void prepare() {
        cluster = new RecoveryCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
        if (fleet != null) {
            fleet.close();
        }
    }

    private void startAndFill() throws Exception {
        cluster.start(ALL);
        fleet = new Fleet(cluster);
        cluster.awaitReplicated();
    }

    private void startFromFolder() throws Exception {
        cluster.useFolder(ALL);
        startAndFill();
    }

    private void run(String heading, String node) throws Exception {
        Shell.runDocumented(
                heading,
                Map.of(
                        "DATA", cluster.data(node).toString(),
                        "BACKUP", directory.resolve("backup").toString(),
                        "ADMIN", cluster.node(node).isRunning() ? cluster.url(node) : ""));
    }

    private List<String> servingMembers(String node) {
        Admin admin = cluster.node(node).admin();
        return JsonMapper.shared()
                .readTree(admin.cluster())
                .at("/etcd/members")
                .valueStream()
                .filter(member -> member.path("state").asString().equals("serving"))
                .map(member -> member.path("node").asString())
                .toList();
    }

    @Test
    void oneCommandOnTheRunningSurvivorRecoversFromTwoLostDisks() throws Exception {
        startFromFolder();
        Cli early = Cli.run("cluster", "recover", "--data", cluster.data("n3").toString());
        assertThat(early.status()).isEqualTo(1);
        assertThat(early.err()).contains("no majority that is lost for good");

        cluster.kill("n1", "n2");
        cluster.wipe("n1", "n2");
        cluster.launch("n1", "n2");
        awaitAdviceToRecover("n3");
        assertThat(
                        Cli.run(
                                        "cluster",
                                        "recover",
                                        "--force",
                                        "--data",
                                        cluster.data("n1").toString())
                                .err())
                .contains("holds no replica");
        fleet.startTraffic();
        run("Recover from a lost majority", "n3");
        cluster.start();

        cluster.awaitInSync();
        fleet.assertNothingLost();
    }

    @Test
    void aSurvivorThatRanThroughEveryChangeOfThePeersRecoversWithoutARestart() throws Exception {
        startFromFolder();
        cluster.list("n4");
        cluster.start("n4");
        cluster.awaitReplicated();
        Cli.output("cluster", "remove", "n1", "--admin", cluster.url("n3"));
        cluster.stop("n1");
        cluster.unlist("n1");
        cluster.stop("n2");
        cluster.list("n2");
        cluster.start("n2");
        cluster.awaitReplicated();
        eventually()
                .untilAsserted(
                        () -> assertThat(servingMembers("n3")).containsExactly("n2", "n3", "n4"));
        fleet.publishAtEveryNode();

        cluster.kill("n2", "n4");
        cluster.wipe("n2", "n4");
        cluster.launch("n2", "n4");
        awaitAdviceToRecover("n3");
        run("Recover from a lost majority", "n3");
        cluster.start();

        cluster.awaitInSync();
        fleet.assertNothingLost();
    }

    @Test
    void aStreamThatOneSurvivorHasMissedIsRecoveredByTheCommandOnThatSurvivor() throws Exception {
        cluster.useFolder(ALL);
        cluster.start(ALL);
        cluster.awaitReplicated();
        cluster.kill("n3");
        fleet = new Fleet(cluster);
        cluster.kill("n1", "n2");
        cluster.wipe("n1", "n2/etcd", "n3/etcd");

        cluster.start(ALL);
        awaitAdviceToRecover("n3");
        run("Recover from a lost majority", "n3");

        cluster.awaitInSync();
        fleet.assertNothingLost();
    }

    private void awaitAdviceToRecover(String node) {
        eventually()
                .ignoreExceptions()
                .until(() -> cluster.ready(node).text().contains("run rotamq cluster recover"));
    }

    @Test
    void aSurvivorGoesOnAloneAndGrowsBackToThree() throws Exception {
        startFromFolder();
        cluster.kill(ALL);
        cluster.wipe("n1", "n2");

        cluster.unlist("n1", "n2");
        Cli.output("cluster", "recover", "--force", "--data", cluster.data("n3").toString());
        assertThat(BrokerProcess.refused(cluster.data("n3"), cluster.settingsOf("n3")).complaint())
                .contains("set cluster.replicas to 3");
        cluster.settings.add("cluster.replicas=3");
        cluster.start("n3");
        fleet.publishAtEveryNode();

        cluster.list("n4", "n5");
        cluster.stop("n3");
        cluster.start("n3", "n4", "n5");
        cluster.awaitReplicated();
        eventually()
                .untilAsserted(
                        () -> assertThat(servingMembers("n3")).containsExactly("n3", "n4", "n5"));
        fleet.assertNothingLost();
    }

    @Test
    void oneBackupRestoresAllNodes() throws Exception {
        startFromFolder();
        run("Back up", "n2");
        cluster.kill(ALL);
        cluster.wipe(ALL);

        run("Restore from backups", "n2");
        fleet.startTraffic();
        cluster.start(ALL);

        fleet.assertNothingLost();
    }

    @Test
    void oneNodeAndThenAllMoveToNewAddresses() throws Exception {
        startFromFolder();
        fleet.startTraffic();

        cluster.kill("n1");
        cluster.list("n1");
        cluster.start("n1");
        cluster.awaitInSync();
        cluster.kill(ALL);
        cluster.list(ALL);
        cluster.start(ALL);

        cluster.awaitInSync();
        fleet.assertNothingLost();
    }

    @Test
    void aPeerAndAnUnlistedNodeAreAddedAndAPeerIsRetired() throws Exception {
        startFromFolder();
        cluster.list("n4");
        cluster.start("n4", "unlisted");
        cluster.awaitReplicated();
        assertThat(cluster.data("unlisted").resolve("etcd")).doesNotExist();

        assertThat(Cli.output("cluster", "remove", "n1", "--admin", cluster.url("unlisted")))
                .contains("n1 is removed", "cluster.peers");
        cluster.stop("n1");
        eventually()
                .untilAsserted(
                        () -> assertThat(servingMembers("n2")).containsExactly("n2", "n3", "n4"));
        cluster.awaitReplicated();
        cluster.kill("n2"); // three members survive this, and four with a dead one would not

        fleet.assertNothingLost();
    }

    @Test
    void anEmptyNodeBesideAnEmptyExternalEtcdWaitsForItsPeers() throws Exception {
        cluster.list(ALL);
        cluster.settings.add("cluster.bootstrap-wait=0s");
        startAndFill();
        cluster.kill(ALL);
        cluster.wipe("n1");
        cluster.wipeEtcd();
        fleet.startTraffic();

        cluster.launch("n1");
        cluster.awaitLaunched("n1");
        Await.elapsed(Duration.ofSeconds(15));
        assertThat(cluster.running()).isEmpty();
        assertThat(cluster.data("n1").resolve("replication/records")).doesNotExist();
        cluster.start("n2", "n3");

        fleet.assertNothingLost();
    }

    @Test
    void anUnreplicatedClusterWithAnExternalEtcdMovesToAFolder() throws Exception {
        cluster.settings.add("cluster.replicas=1");
        startAndFill();

        cluster.stop(ALL);
        cluster.useFolder(ALL);
        cluster.start(ALL);
        cluster.awaitReplicated();
        cluster.kill("n3");

        fleet.assertNothingLost();
    }
}
