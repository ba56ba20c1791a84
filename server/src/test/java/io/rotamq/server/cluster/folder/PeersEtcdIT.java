package io.rotamq.server.cluster.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.cluster.supervisor.SupervisorStatus.Member;
import io.rotamq.cluster.supervisor.SupervisorStatus.State;
import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.formats.address.Peer;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.process.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running node and later edits of {@code cluster.peers}, with real etcd members. */
class PeersEtcdIT {
    @TempDir private Path directory;
    private final Map<String, NodeServices> running = new HashMap<>();

    @AfterEach
    void stop() {
        running.values().forEach(NodeServices::close);
    }

    @Test
    void aNodeWithoutAQuorumFoundsEtcdAgainWithThePeersThatItsFileListsNow() throws Exception {
        String old = address();
        Path file = directory.resolve("conf/rotamq.yaml");
        ClusterFolder.create(
                directory.resolve("conf"),
                Peer.parseAll("a=" + address() + ",b=" + old),
                List.of());
        start(file, "a");
        start(file, "b");
        awaitServing();

        running.remove("b").close();
        DurableFiles.delete(directory.resolve("b"));
        DurableFiles.write(file, Files.readString(file).replace(old, address()));
        start(file, "b");

        awaitServing();
    }

    @Test
    void leavingOutAVoterOrMovingTheNodeItselfTakesARestart() {
        List<Peer> inUse = Peer.parseAll("a=one,b=two,c=three");
        SupervisorStatus withoutC =
                new SupervisorStatus(
                        "",
                        List.of(
                                new Member(inUse.get(0), State.WAITING),
                                new Member(inUse.get(1), State.DOWN),
                                new Member(inUse.get(2), State.ABSENT)),
                        0,
                        0);

        assertThat(List.of("a=one,b=moved,d=four", "a=one,c=three", "a=moved,b=two,c=three"))
                .filteredOn(next -> PeersEtcd.mayFollow("a", inUse, Peer.parseAll(next), withoutC))
                .containsExactly("a=one,b=moved,d=four");
    }

    private static String address() {
        return "127.0.0.1:" + FreePort.takeRange(Peer.PORTS);
    }

    private void start(Path file, String node) throws Exception {
        List<Assignment> settings =
                List.of(
                        Assignment.set("cluster.node=" + node),
                        Assignment.data(directory.resolve(node).toString()));
        running.put(
                node,
                NodeServices.open(
                        ConfigurationReader.read(file, Map.of(), settings).configuration()));
    }

    private void awaitServing() {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() ->
                        assertThat(running.values())
                                .extracting(NodeServices::problem)
                                .containsOnly(""));
    }
}
