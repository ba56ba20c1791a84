package io.rotamq.cluster.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.formats.address.Peer;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A second machine is started under the name of a peer. */
class SameNameIT extends SupervisedPeers {
    /** It listens beside the peer, as another machine would. */
    private EtcdSupervisor newcomer(String name) throws IOException {
        return EtcdSupervisor.start(
                new SupervisorSettings(
                        name,
                        List.copyOf(peers.values()),
                        "127.0.0.2",
                        tls,
                        directory.resolve("newcomer"),
                        program,
                        quota));
    }

    private void assertRefused(String name, Peer running) throws IOException {
        try (EtcdSupervisor newcomer = newcomer(name)) {
            assertThatThrownBy(newcomer::awaitAdmission)
                    .hasMessageContaining("another running node is named " + running);
            assertThat(etcdOf("newcomer")).isEmpty();
        }
    }

    /** The file names the member's id, which a removal would change. */
    private String membershipOf(String node) throws IOException {
        return Files.readString(directory.resolve(node).resolve("membership"));
    }

    private void copyDiskOf(String node) throws IOException {
        Path from = directory.resolve(node);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("newcomer").resolve(from.relativize(file)));
            }
        }
    }

    @Test
    void aNewcomerIsRefusedWithAnEmptyDiskAndWithACopy() throws IOException {
        list("a", "b");
        start("a", "b");
        awaitServing(2);
        String member = membershipOf("b");

        assertRefused("b", peers.get("b"));
        Workspace.delete(directory.resolve("newcomer"));
        copyDiskOf("b");
        assertRefused("b", peers.get("b"));

        awaitServing(2);
        assertThat(membershipOf("b")).isEqualTo(member);
    }

    @Test
    @Tag("full")
    void aNewcomerThatListsAnotherAddressOrNoneDisplacesNobody() throws IOException {
        startThreeWithAKey();
        Peer first = peers.get("c");
        String member = membershipOf("c");

        list("c");
        assertRefused("c", first);

        peers.remove("c");
        Workspace.delete(directory.resolve("newcomer"));
        copyDiskOf("c");
        try (EtcdSupervisor unlisted = newcomer("c")) {
            eventually().until(() -> unlisted.status().problem().contains("named " + first));
        }
        awaitServing(3);
        assertThat(membershipOf("c")).isEqualTo(member);
    }

    @Test
    @Tag("full")
    void aNewcomerThatThePeersCannotReachLeavesAStoppedPeerItsVote() throws IOException {
        startThreeWithAKey();
        String member = membershipOf("c");
        stop("c");

        try (EtcdSupervisor newcomer = newcomer("c")) {
            eventually()
                    .until(() -> newcomer.status().problem().contains("does not reach this node"));
            start("c");
            assertThatThrownBy(newcomer::awaitAdmission).hasMessageContaining("another running");
        }

        awaitServing(3);
        assertThat(membershipOf("c")).isEqualTo(member);
    }
}
