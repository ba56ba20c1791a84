package io.rotamq.replication;

import static io.rotamq.replication.ReplicationNodes.eventually;
import static io.rotamq.replication.ReplicationNodes.keys;
import static io.rotamq.replication.ReplicationNodes.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which disk counts when several are left, or when a node has had two. */
@Timeout(300)
class SurvivingDisksIT {
    @AutoClose private static EtcdProcess etcd;
    @TempDir private Path directory;
    private RestartingNodes nodes;

    @BeforeAll
    static void startEtcd(@TempDir Path data) {
        etcd = EtcdProcess.start(data);
    }

    @BeforeEach
    void start() {
        nodes = new RestartingNodes(etcd, directory);
        nodes.launch("a", "b", "c");
        nodes.awaitSettled();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private String recover(String node, String... options) {
        List<String> words =
                new ArrayList<>(
                        List.of("cluster", "recover", "--data", nodes.data(node).toString()));
        words.addAll(List.of(options));
        return Cli.output(words.toArray(String[]::new));
    }

    /** Leaves b with the only copy of the slot and of the last writes, and c with newer files. */
    private void loseTheDiskOfAWhileCIsBehind() throws IOException {
        put(nodes.store("c"), "early");
        nodes.stop("c");
        nodes.createStream();
        eventually().untilAsserted(() -> put(nodes.slot(), "record"));
        put(nodes.store("a"), "late");
        nodes.close();
        DurableFiles.delete(nodes.data("a"));
        nodes.wipeEtcd();
        for (Path file : DurableFiles.walk(nodes.data("c"))) {
            Files.setLastModifiedTime(file, FileTime.from(Instant.now().plus(Duration.ofDays(1))));
        }
    }

    private void assertNothingLost() {
        nodes.awaitSettled();
        assertThat(keys(nodes.slot())).containsExactly("record");
        assertThat(keys(nodes.store("a"))).containsExactly("late");
        assertThat(keys(nodes.store("c"))).containsExactly("early");
    }

    @Test
    void aRecoveryOnTheSurvivorThatIsBehindTakesEachStoreFromItsNewestReplica() throws IOException {
        loseTheDiskOfAWhileCIsBehind();

        recover("c", "--force");
        nodes.launch("a", "b", "c");

        eventually().until(() -> !nodes.clusterId("c").isEmpty());
        assertNothingLost();
        assertThat(recover("b")).contains("has already joined a recovery", "before-recovery-");
        assertThat(nodes.data("b").resolve("recover")).doesNotExist();
    }

    @Test
    @Tag("full")
    void aReplacedDiskThatHasGainedVotesJoinsTheRecoveryWithWhatItStored() throws IOException {
        loseTheDiskOfAWhileCIsBehind();
        nodes.launch("a", "b", "c");
        put(nodes.store("a"), "meanwhile");
        eventually().until(() -> nodes.problem("b").contains("run rotamq cluster recover"));
        String before = nodes.clusterId("b");

        recover("b");
        recover("c");

        for (String node : List.of("a", "b", "c")) {
            eventually().until(() -> !List.of("", before).contains(nodes.clusterId(node)));
        }
        nodes.awaitSettled();
        assertThat(keys(nodes.slot())).containsExactly("record");
        assertThat(keys(nodes.store("a"))).containsExactly("late", "meanwhile");
        assertThat(keys(nodes.store("c"))).containsExactly("early");
    }

    @Test
    @Tag("full")
    void ofSeveralRestoredDisksTheNewestReplicaOfEachStoreIsUsed() throws IOException {
        loseTheDiskOfAWhileCIsBehind();

        for (String node : List.of("b", "c")) {
            Path old = Files.move(nodes.data(node), directory.resolve("old-" + node));
            Cli.output("restore", old.toString(), "--data", nodes.data(node).toString());
        }
        nodes.launch("a", "b", "c");

        assertNothingLost();
    }

    @Test
    void aDiskThatAnotherHasReplacedIsRefusedAndTheNewerOneGoesOn() throws IOException {
        nodes.stop("a");
        Path first = Files.move(nodes.data("a"), directory.resolve("first"));
        nodes.launch("a");
        nodes.awaitSettled();
        put(nodes.store("a"), "newer");
        nodes.stop("a");
        Path second = Files.move(nodes.data("a"), directory.resolve("second"));
        Files.move(first, nodes.data("a"));

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(nodes.refusal("a"))
                    .contains(nodes.data("a") + " is outdated", "mv store* replication old");
        }

        Files.move(nodes.data("a"), first);
        Files.move(second, nodes.data("a"));
        nodes.launch("a");
        assertThat(keys(nodes.store("a"))).containsExactly("newer");
    }

    /** Leaves a stopped, with the former disk that the slot needs for a majority. */
    private void replaceTheDiskOfAAndPutItBack() throws IOException {
        nodes.stop("c");
        nodes.createStream();
        eventually().untilAsserted(() -> put(nodes.slot(), "record"));
        nodes.close();
        Path first = Files.move(nodes.data("a"), directory.resolve("first"));
        nodes.launch("a", "b", "c");
        put(nodes.store("a"), "meanwhile");
        eventually().until(() -> nodes.problem("b").contains("put them back"));

        nodes.stop("a");
        DurableFiles.delete(nodes.data("a"));
        Files.move(first, nodes.data("a"));
    }

    @Test
    @Tag("full")
    void aReplacedDiskThatAMajorityNeedsCanBePutBack() throws IOException {
        replaceTheDiskOfAAndPutItBack();

        nodes.launch("a");

        nodes.awaitSettled();
        assertThat(keys(nodes.slot())).containsExactly("record");
        assertThat(keys(nodes.store("a"))).containsExactly("meanwhile");
    }

    @Test
    void aDiskThatIsPutBackIsAcceptedThoughItVotesBeforeItRegisters() throws IOException {
        replaceTheDiskOfAAndPutItBack();
        nodes.launchWithoutEtcd("a");
        // Long enough for the slot's leader to add c, after which the disk would not be needed.
        eventually().during(Duration.ofSeconds(3)).untilAsserted(() -> put(nodes.slot(), "second"));
        nodes.stop("a");

        nodes.launch("a");

        nodes.awaitSettled();
        assertThat(keys(nodes.slot())).containsExactly("record", "second");
        assertThat(keys(nodes.store("a"))).containsExactly("meanwhile");
    }

    @Test
    @Tag("full")
    void aStoreOutlivesADiskThatIsPutBackButNeverRegisters() throws IOException {
        replaceTheDiskOfAAndPutItBack();

        nodes.launchWithoutEtcd("a");
        eventually()
                .atMost(Duration.ofMinutes(2))
                .until(() -> !nodes.problem("b").contains("put them back"));
        nodes.stop("a");

        eventually().untilAsserted(() -> put(nodes.slot(), "second"));
        assertThat(keys(nodes.slot())).containsExactly("record", "second");
    }
}
