package io.rotamq.cluster.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An etcd that fails costs its member's data and vote only if the data is the cause. */
class FailingEtcdIT extends SupervisedPeers {
    /** The last words of 3.4 on data of a cluster that has run as 3.5. */
    private static final String DOWNGRADED =
            """
            echo '{"level":"fatal","msg":"invalid downgrade; server version is lower than \
            determined cluster version","determined-cluster-version":"3.5"}'; exit 1\
            """;

    private String etcd;

    @BeforeEach
    void findEtcd() throws IOException {
        etcd = "exec '%s' \"$@\"".formatted(EtcdProgram.find(program).path());
    }

    /** Replaces the program, as a package manager would. */
    private void install(String version, String script) throws IOException {
        Path next =
                Files.writeString(
                        directory.resolve("next"),
                        """
                        #!/bin/sh
                        [ "$1" = --version ] && exec echo etcd Version: %s
                        %s
                        """
                                .formatted(version, script));
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwx------"));
        program = Files.move(next, directory.resolve("etcd"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void awaitProblem(String node, String... parts) {
        eventually()
                .untilAsserted(() ->
                        assertThat(running.get(node).status().problem())
                                .contains(parts)
                                .doesNotContain("catching up"));
    }

    /** More failures than it takes to call data damaged. */
    private void awaitFailures(String node) {
        long before = running.get(node).status().restarts();
        eventually().until(() -> running.get(node).status().restarts() > before + 3);
    }

    private void startAloneWithAKey() throws IOException {
        install("3.5.16", etcd);
        list("a");
        start("a");
        awaitServing(1);
        put("a", 1);
    }

    private void assertRecoversWithItsData() throws IOException {
        install("3.5.16", etcd);
        awaitServing(running.size());
        assertThat(hasKey("a")).isTrue();
    }

    @Test
    void aMissingAndThenAnOlderProgramKeepTheDataAndNameTheVersion() throws IOException {
        startAloneWithAKey();

        Files.delete(program);
        etcdOf("a").forEach(ProcessHandle::destroyForcibly);
        awaitProblem("a", "needs etcd 3.5.16", "is not a program");
        install("3.4.23", DOWNGRADED);
        awaitFailures("a");
        awaitProblem("a", "is version 3.4.23", "needs etcd 3.5:");

        assertRecoversWithItsData();
    }

    @Test
    void aMemberTellsTheVersionOfItsClusterEveryTime() throws IOException {
        list("a");
        start("a");
        awaitServing(1);
        int number = peers.get("a").port(Peer.Port.ETCD_PEER);
        PeerPort port =
                new PeerPort(tls, new InetSocketAddress(InetAddress.getLoopbackAddress(), number));
        int minor = EtcdProgram.find(program).minor();
        eventually().until(() -> port.clusterMinor().equals(OptionalInt.of(minor)));

        for (int i = 0; i < 10; i++) {
            assertThat(port.clusterMinor()).hasValue(minor);
        }
    }

    @Test
    @Tag("full")
    void aNewVersionThatFailsOnlyOnTheDataKeepsIt() throws IOException {
        startAloneWithAKey();

        install(
                "3.5.17",
                "case $2 in */data) echo 'panic: too many learners'; exit 2;; esac\n" + etcd);
        etcdOf("a").forEach(ProcessHandle::destroyForcibly);
        awaitFailures("a");
        awaitProblem("a", "3.5.17 fails on data from etcd 3.5.16", "too many learners");

        assertRecoversWithItsData();
    }

    @Test
    @Tag("full")
    void aProgramThatFailsWithoutDataTooKeepsIt() throws IOException {
        startAloneWithAKey();

        install("3.5.16", "echo cannot allocate memory; exit 2");
        etcdOf("a").forEach(ProcessHandle::destroyForcibly);
        awaitFailures("a");
        awaitProblem("a", "fails even without data", "cannot allocate memory");

        assertRecoversWithItsData();
    }

    @Test
    @Tag("full")
    void aDowngradedPeerKeepsItsVoteAndTheOthersNameTheCause() throws IOException {
        install("3.5.16", etcd);
        startThreeWithAKey();
        String member = Files.readString(directory.resolve("b/membership"));

        stop("b");
        Files.delete(directory.resolve("b/version")); // as an earlier release leaves it
        install("3.4.23", DOWNGRADED);
        start("b");
        awaitFailures("b");
        awaitProblem("b", "needs etcd 3.5:");
        awaitProblem("a", "etcd on b: ", "needs etcd 3.5:");

        assertRecoversWithItsData();
        assertThat(directory.resolve("b/membership")).hasContent(member);
    }
}
