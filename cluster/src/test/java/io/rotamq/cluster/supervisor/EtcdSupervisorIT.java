package io.rotamq.cluster.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.cluster.supervisor.SupervisorStatus.State;
import io.rotamq.formats.address.Peer;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The peers' etcd through restarts, lost disks and changes of the list. */
class EtcdSupervisorIT extends SupervisedPeers {
    @Test
    void aMissingOldOrWrongProgramIsRefusedWithAdvice() throws IOException {
        list("a");
        program = directory.resolve("etcd");
        assertThatThrownBy(() -> start("a"))
                .hasMessageContainingAll("is not a program", "apt install etcd-server");

        Files.writeString(program, "#!/bin/sh\necho etcd Version: 3.3.25\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        assertThatThrownBy(() -> start("a"))
                .hasMessageContainingAll("is version 3.3.25", "3.4 or later");

        Files.writeString(program, "#!/bin/sh\necho something else\n");
        assertThatThrownBy(() -> start("a")).hasMessageContaining("names no version 3 of etcd");
    }

    @Test
    void aTakenPortIsRefusedAtTheStart() throws IOException {
        list("a");
        int port = peers.get("a").port(Peer.Port.ETCD_PEER);
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> start("a"))
                    .hasMessageContaining("cannot listen on port " + port);
        }
    }

    @Test
    @Tag("full")
    void aKilledAndAFrozenEtcdAreStartedAgainWithTheirData() throws Exception {
        list("a");
        start("a");
        awaitServing(1);
        put("a", 1);

        etcdOf("a").forEach(ProcessHandle::destroyForcibly);
        eventually().until(() -> running.get("a").status().restarts() == 1);
        awaitServing(1);
        new ProcessBuilder("sh", "-c", "kill -STOP " + etcdOf("a").getFirst().pid())
                .start()
                .waitFor();
        eventually().until(() -> running.get("a").status().restarts() == 2);
        awaitServing(1);

        assertThat(hasKey("a")).isTrue();
        stop("a");
        assertThat(etcdOf("a")).isEmpty();
    }

    @Test
    @Tag("full")
    void aWipedADamagedAndAMovedMemberAreReplacedWithoutLoss() throws IOException {
        startThreeWithAKey();

        stop("a");
        eventually()
                .until(() ->
                        running.get("b").status().problem().equals("etcd does not serve on a"));
        Workspace.delete(directory.resolve("a"));
        start("a");
        awaitServing(3);

        stop("b");
        Files.writeString(directory.resolve("b/data/member/snap/db"), "damaged".repeat(10_000));
        start("b");
        awaitServing(3);

        stop("c");
        list("c");
        start("c");
        awaitServing(3);

        assertThat(peers.keySet()).allMatch(this::hasKey);
    }

    @Test
    @Tag("full")
    void aLostMajorityAndNewAddressesForAllGiveAnEmptyEtcdOnceAllPeersRun() throws IOException {
        startThreeWithAKey();
        stop("a", "b");
        Workspace.delete(directory.resolve("a"));
        Workspace.delete(directory.resolve("b"));

        start("a");
        eventually()
                .until(() ->
                        running.get("a").status().problem().startsWith("etcd: waiting for b="));
        start("b");
        awaitServing(3);
        assertThat(hasKey("c")).isFalse();

        stopAll();
        list("a", "b", "c");
        start("a", "b", "c");
        awaitServing(3);
    }

    @Test
    @Tag("full")
    void peersAreAddedAndRemovedWhileTheOthersKeepTheirOldList() throws IOException {
        startThreeWithAKey();

        list("d", "e");
        start("d", "e", "unlisted");
        awaitServing(5);
        running.get("unlisted").remove("a");
        awaitServing(4);
        eventually().until(() -> etcdOf("a").isEmpty());
        stop("a", "b");
        start("a");
        peers.remove("b");
        start("b");
        awaitServing(3);

        assertThat(running.get("c").status().members())
                .filteredOn(member -> member.state() == State.SERVING)
                .map(member -> member.peer().name())
                .containsExactly("c", "d", "e");
        assertThat(hasKey("e")).isTrue();
        stop("d");
        eventually().until(() -> running.get("c").status().count(State.SERVING) == 2);
        assertThatThrownBy(() -> running.get("c").remove("e"))
                .hasMessageContaining("no quorum without e");
    }

    @Test
    @Tag("full")
    void aFullDatabaseIsCompactedDefragmentedAndAcceptsWritesAgain() throws IOException {
        quota = 8 << 20;
        startThreeWithAKey();

        assertThatThrownBy(
                        () -> {
                            for (int i = 0; i < 100; i++) {
                                put("a", 1 << 20);
                            }
                        })
                .hasMessageContaining("database space exceeded");

        eventually().ignoreExceptions().untilAsserted(() -> put("a", 1));
        eventually().until(() -> running.get("a").status().databaseBytes() < quota);
    }

    @Test
    @Tag("full")
    void etcdServesWithARenewedCertificateWithoutARestart() throws IOException {
        Instant expiry = issue(Duration.ofSeconds(20));
        list("a", "b");
        start("a", "b");
        awaitServing(2);
        issue(Duration.ofDays(1));
        eventually().until(() -> Instant.now().isAfter(expiry.plusSeconds(1)));

        stop("b");
        start("b");
        awaitServing(2);

        put("a", 1);
        assertThat(running.get("a").status().restarts()).isZero();
    }
}
