package io.rotamq.replication.raft;

import static io.rotamq.replication.raft.TestGroup.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ReplicatedStoreIT {
    @TempDir private Path directory;
    private TestGroup group;
    private String a;
    private String b;
    private String c;

    @BeforeEach
    void start() throws IOException {
        group = new TestGroup(directory, 0);
        a = group.peers.get(0);
        b = group.peers.get(1);
        c = group.peers.get(2);
    }

    @AfterEach
    void stop() throws IOException {
        group.close();
    }

    @Test
    void aWriterWaitsThroughElectionsUntilAnotherFencesIt() {
        GroupWriter first = group.writer(a);
        group.elect(b);
        var delayed = put(first, "delayed", new byte[1]);
        group.elect(a);
        assertThat(delayed.join()).isEqualTo("committed");

        GroupWriter second = group.writer(b);
        var stale = put(first, "stale", new byte[1]);
        group.elect(a);

        assertThat(stale.join()).isEqualTo("UNKNOWN");
        assertThat(first.store().state()).isInstanceOf(Store.State.Failed.class);
        assertThat(second.epoch()).isGreaterThan(first.epoch());
        assertThat(content(c)).containsOnlyKeys("delayed");
    }

    @Test
    void aWipedPeerAtItsOldAddressMakesNoMajority() throws IOException {
        GroupWriter writer = group.writer(a);
        group.stop(b);
        Replica wiped = group.start(group.newPeer(), group.stop(c)).join(group.id);

        var pending = put(writer, "pending", new byte[1]);

        eventually().until(() -> writer.store().state() instanceof Store.State.Unavailable);
        assertThat(pending).isNotDone();
        assertThat(wiped.appliedIndex()).isNegative();
        group.start(b, 0);
        group.elect(a);
        assertThat(pending.join()).isEqualTo("committed");
        eventually()
                .until(() ->
                        writer.refresh()
                                && writer.store().state() instanceof Store.State.Accepting);
    }

    @Test
    void aLargeBatchSurvivesASnapshotTransferAndARestartOfAllAtNewPorts() throws IOException {
        byte[] large = new byte[5 << 20];
        new Random(1).nextBytes(large);
        GroupWriter writer = group.writer(a);
        assertThat(put(writer, "large", large).join()).isEqualTo("committed");
        writer.replicate(Command.CHUNK, ByteString.copyFromUtf8("a batch that never ends"));
        assertThat(group.replica(a).snapshot().join()).isTrue();
        assertThat(put(group.writer(a), "later", new byte[1]).join()).isEqualTo("committed");
        group.stop(c);
        String d = group.grow();
        eventually().until(() -> group.replica(d).machine().snapshots().index() > 0);

        for (String peer : List.of(a, b, d)) {
            group.stop(peer);
        }
        // The database is not synced, so a power cut may take any of it.
        DurableFiles.delete(group.store(a));
        for (String peer : List.of(a, b, d)) {
            group.start(peer, 0);
        }

        for (String peer : List.of(a, b, d)) {
            Map<String, byte[]> content = content(peer);
            assertThat(content.keySet()).containsExactly("large", "later");
            assertThat(Arrays.mismatch(content.get("large"), large)).isEqualTo(-1);
        }
    }

    @Test
    void aTornLogTailIsDroppedButTheLossOfACommittedEntryIsRefused() throws IOException {
        assertThat(put(group.writer(a), "committed", new byte[1]).join()).isEqualTo("committed");
        group.stop(a);
        Path log = openSegment(a);
        byte[] whole = Files.readAllBytes(log);

        Files.write(
                log,
                Arrays.copyOf(
                        whole,
                        new String(whole, StandardCharsets.ISO_8859_1).indexOf("committed")));
        RaftHost host = group.start(a, 0);
        assertThat(host.replica(group.id)).isNull();
        assertThat(host.fault(group.id).reason()).contains("has lost committed entries");
        group.stop(a);

        Files.write(log, whole);
        Files.write(log, Arrays.copyOf(new byte[] {100, 1, 2, 3}, 4096), StandardOpenOption.APPEND);
        group.start(a, 0);
        assertThat(content(a)).containsOnlyKeys("committed");
    }

    @Test
    void aPeerThatStoppedWhileItWasBeingAddedStillVotes() throws IOException {
        long last = group.replica(c).lastIndex();
        for (String peer : group.peers.reversed()) {
            group.stop(peer);
        }
        endAtJointConfiguration(c, Files.readAllBytes(openSegment(c)));
        group.start(c, 0);
        assertThat(group.replica(c).configuration().index()).isEqualTo(last - 1);

        group.start(a, 0);

        assertThat(put(group.writer(a), "after", new byte[1]).join()).isEqualTo("committed");
        assertThat(content(c)).containsOnlyKeys("after");
    }

    @Test
    void aLonePeerLeadsAgainIfTheSecondMissedTheJointConfiguration() throws IOException {
        eventually().until(() -> group.elect(a).reconfigure(Set.of(a, b)).join());
        group.stop(c);
        eventually().until(() -> group.elect(a).reconfigure(Set.of(a)).join());
        group.stop(b);
        assertThat(put(group.writer(a), "before", new byte[1]).join()).isEqualTo("committed");
        String second = group.grow();
        group.stop(second);
        group.stop(a);
        endAtJointConfiguration(a, Files.readAllBytes(openSegment(a)));
        Path log = openSegment(second);
        byte[] whole = Files.readAllBytes(log);
        int inJoint = new String(whole, StandardCharsets.ISO_8859_1).indexOf(second);
        Files.write(log, Arrays.copyOf(whole, inJoint));
        Files.delete(log.resolveSibling("raft-meta.conf"));
        group.start(second, 0);
        assertThat(group.replica(second).configuration().voters()).containsOnly(a);

        group.start(a, 0);

        assertThat(put(group.writer(a), "after", new byte[1]).join()).isEqualTo("committed");
        assertThat(content(second)).containsOnlyKeys("before", "after");
    }

    /** A leader sends an entry while it writes it, so it may crash without one that others have. */
    @ParameterizedTest(name = "the other has the joint configuration: {0}")
    @ValueSource(booleans = {true, false})
    void aPeerThatStoppedWhileItWasBeingRemovedStillVotes(boolean written) throws IOException {
        eventually().until(() -> group.elect(a).reconfigure(Set.of(a, b)).join());
        group.stop(c);
        eventually().until(() -> group.elect(a).reconfigure(Set.of(a)).join());
        long last = group.replica(a).lastIndex();
        group.stop(b);
        group.stop(a);
        byte[] segment = Files.readAllBytes(openSegment(a));
        endAtJointConfiguration(b, segment);
        int inJointEntry = new String(segment, StandardCharsets.ISO_8859_1).lastIndexOf(b);
        endAtJointConfiguration(a, segment);
        if (!written) {
            Files.write(openSegment(a), Arrays.copyOf(segment, inJointEntry));
        }
        group.start(b, 0);
        assertThat(group.replica(b).configuration().index()).isEqualTo(last - 1);

        group.start(a, 0);

        eventually()
                .until(() -> {
                    group.host(b).restartFailed(); // Ratis closes it at each timeout
                    return group.replica(a).isLeader();
                });
        assertThat(put(group.writer(a), "after", new byte[1]).join()).isEqualTo("committed");
    }

    @Test
    void purgesTheLogThatAllFollowersHave() throws IOException {
        GroupWriter writer = group.writer(a);
        for (int i = 0; i < 14; i++) {
            assertThat(put(writer, "key", new byte[900_000]).join()).isEqualTo("committed");
        }
        eventually()
                .until(() -> group.replica(a).lag().values().stream().allMatch(lag -> lag == 0));

        assertThat(group.replica(a).snapshot().join()).isTrue();

        // Ratis may have begun the purge itself, and deletes the files in the background.
        eventually()
                .ignoreException(IOException.class)
                .until(
                        () ->
                                DurableFiles.walk(group.files(a).resolve("current")).stream()
                                        .mapToLong(file -> file.toFile().length())
                                        .sum(),
                        bytes -> bytes < 6 << 20);
    }

    @Test
    void leadershipOfAnIdleGroupMovesToAFollowerWhoseAcknowledgementWasLost() throws IOException {
        GroupWriter writer = group.writer(a);
        group.stop(c);
        assertThat(put(writer, "last", new byte[1]).join()).isEqualTo("committed");
        writer.close();
        long last = group.replica(a).lastIndex();
        eventually().until(() -> group.replica(b).appliedIndex() == last);
        assertThat(group.replica(b).snapshot().join()).isTrue();
        // With b's files, c holds the last entry as committed and has never acknowledged it.
        copyRaftFiles(b, c);
        group.start(c, 0);
        eventually().until(() -> group.replica(c).leader() != null);

        group.elect(c);

        assertThat(group.replica(c).machine().state().epoch()).isEqualTo(writer.epoch());
        assertThat(content(c)).containsOnlyKeys("last");
    }

    @Test
    @Tag("full")
    void aFailedTransferKeepsTheWriterAndEndsEvenWithoutAMajority() throws IOException {
        GroupWriter writer = group.writer(a);
        group.stop(c);
        // With c behind, the transfer times out. Otherwise it can fail at once, and a steps down.
        assertThat(put(writer, "before", new byte[1]).join()).isEqualTo("committed");
        var transfer = group.replica(a).transferLeadership(c);
        var during = put(writer, "during", new byte[1]);
        assertThat(transfer.join()).isFalse();
        assertThat(during.join()).isEqualTo("committed");
        assertThat(put(writer, "after", new byte[1]).join()).isEqualTo("committed");

        transfer = group.replica(a).transferLeadership(c);
        group.stop(b);
        assertThat(transfer.join()).isFalse();

        group.start(c, 0);
        assertThat(content(c)).containsOnlyKeys("before", "during", "after");
    }

    @Test
    void aLeaderThatRefusesWritesAfterAFailedTransferStepsDown() throws IOException {
        GroupWriter writer = group.writer(a);
        group.stop(c);
        assertThat(put(writer, "before", new byte[1]).join()).isEqualTo("committed");
        long term = group.replica(a).term();

        // While the first transfer is pending, Ratis refuses the second, and all writes.
        var pending = group.replica(a).transferLeadership(c);
        assertThat(group.replica(a).transferLeadership(b).join()).isFalse();

        eventually().until(() -> group.replica(a).term() > term);
        assertThat(pending.join()).isFalse();
    }

    @Test
    @Tag("full")
    void aFollowerBehindThePurgedLogCatchesUpFromASnapshot() throws IOException {
        GroupWriter writer = group.writer(a);
        group.stop(c);
        for (int i = 0; i < 600; i++) {
            assertThat(put(writer, "key" + i, new byte[40_000]).join()).isEqualTo("committed");
        }
        assertThat(group.replica(a).snapshot().join()).isTrue();

        group.start(c, 0);

        assertThat(content(c).keySet()).hasSize(600);
        assertThat(group.replica(c).machine().snapshots().index()).isGreaterThan(600);
    }

    /** Gives a stopped peer that segment, torn within the final configuration at its end. */
    private void endAtJointConfiguration(String peer, byte[] segment) throws IOException {
        Path log = openSegment(peer);
        int inLastEntry = new String(segment, StandardCharsets.ISO_8859_1).lastIndexOf(a);
        Files.write(log, Arrays.copyOf(segment, inLastEntry));
        Files.delete(log.resolveSibling("raft-meta.conf"));
    }

    private Path openSegment(String peer) throws IOException {
        return DurableFiles.walk(directory.resolve(peer)).stream()
                .filter(file -> file.toString().contains("log_inprogress"))
                .findAny()
                .orElseThrow();
    }

    private void copyRaftFiles(String from, String to) throws IOException {
        Path source = directory.resolve(from);
        Path target = directory.resolve(to);
        DurableFiles.delete(target);
        for (Path file : DurableFiles.walk(source)) {
            if (Files.isRegularFile(file)) {
                Path copy = target.resolve(source.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
    }

    private static CompletableFuture<String> put(GroupWriter writer, String key, byte[] value) {
        return TestGroup.write(
                writer.store(), new Batch().put(Store.Kind.MESSAGE, key.getBytes(UTF_8), value));
    }

    private Map<String, byte[]> content(String peer) {
        Map<String, byte[]> entries = new TreeMap<>();
        try (GroupWriter writer = group.writer(peer)) {
            writer.store()
                    .forEach(
                            Store.Kind.MESSAGE,
                            (key, value) -> entries.put(new String(key, UTF_8), value));
        }
        return entries;
    }
}
