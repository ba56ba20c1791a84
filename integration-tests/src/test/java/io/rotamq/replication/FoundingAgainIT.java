package io.rotamq.replication;

import static io.rotamq.replication.ReplicationNodes.SLOTS;
import static io.rotamq.replication.ReplicationNodes.eventually;
import static io.rotamq.replication.ReplicationNodes.keys;
import static io.rotamq.replication.ReplicationNodes.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk is lost while a Raft group forms. Failing writes to etcd hold the group at one step. */
class FoundingAgainIT {
    private static final GroupName NEW_SLOT = new GroupName.Slot(SLOTS);

    @AutoClose private static EtcdProcess etcd;
    @TempDir private Path directory;
    private ReplicationNodes nodes;

    @BeforeAll
    static void startEtcd(@TempDir Path data) {
        etcd = EtcdProcess.start(data);
    }

    @BeforeEach
    void prepare() {
        nodes = new ReplicationNodes(etcd, directory);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void aNewSlotIsFoundedAgainWhenItsOnlyDiskIsLost() throws Exception {
        startThree();
        GroupRecord first = addSlotUntil(next -> !next.text("joining", "").isEmpty());

        replaceDisk(founderOf(first));

        assertNewSlotWorks();
        assertThat(record(NEW_SLOT).id()).isNotEqualTo(first.id());
        nodes.assertSlotsHold("first");
    }

    @Test
    @Tag("full") // as aNewSlotIsFoundedAgainWhenItsOnlyDiskIsLost, at a later step
    void aNewSlotIsFoundedAgainWhenOneOfItsFirstTwoDisksIsLost() throws Exception {
        startThree();
        GroupRecord first = addSlotUntil(next -> voters(next) == 2);

        replaceDisk(founderOf(first));

        assertNewSlotWorks();
    }

    @Test
    @Tag("full") // PlacementTest has the rule
    void aNewNodesStoreIsFoundedAgainWhenOneOfItsFirstTwoDisksIsLost() throws Exception {
        startThree();
        GroupName store = new GroupName.NodeStore("d");
        CompletableFuture<Boolean> held =
                hold(store, next -> voters(next) == 2 || isFirstUse(next));
        var start = new FutureTask<>(() -> start("d"));
        Thread.ofPlatform().daemon().start(start);
        eventually().until(() -> held.isDone() && !record(store).adding().isEmpty());

        replaceDisk(PeerRecord.nodeOf(record(store).adding()));

        eventually().until(start::isDone);
        put(start.get().store, "own");
        nodes.awaitSettled();
    }

    @Test
    @Tag("full") // aSlotThatMayHaveAcknowledgedWaitsForItsDisk has the other half of the argument
    void theFoundersDiskChangesNothingWhenItComesBackAfterwards() throws Exception {
        startThree();
        String founder = founderOf(addSlotUntil(next -> !next.text("joining", "").isEmpty()));
        Path kept = replaceDisk(founder);
        assertNewSlotWorks();

        nodes.stop(founder);
        Files.move(directory.resolve(founder), directory.resolve("newer"));
        Files.move(kept, directory.resolve(founder));

        assertThatThrownBy(() -> nodes.start(founder)).hasMessageContaining("is outdated");
        assertThat(keys(nodes.slot(SLOTS))).containsExactly("new");
    }

    @Test
    void aSlotThatMayHaveAcknowledgedWaitsForItsDisk() throws Exception {
        nodes.replicas = 1;
        startThree();
        GroupRecord first = addSlotUntil(FoundingAgainIT::isFirstUse);
        String founder = founderOf(first);
        assertThat(nodes.get(founder).led).doesNotContainKey(SLOTS);
        nodes.failing = _ -> false;
        put(nodes.slot(SLOTS), "new");

        Path kept = replaceDisk(founder);
        eventually().until(() -> any().problem().contains("--old-disk) of " + founder));
        nodes.stop(founder);
        nodes.wipe(founder);
        Files.move(kept, directory.resolve(founder));
        nodes.start(founder);

        assertThat(keys(nodes.slot(SLOTS))).containsExactly("new");
        assertThat(record(NEW_SLOT).id()).isEqualTo(first.id());
    }

    @Test
    void aRecordThatEtcdHasLostNoLongerProvesThatASlotIsUnused() throws Exception {
        nodes.replicas = 1;
        startThree();
        String founder = founderOf(addSlotUntil(FoundingAgainIT::isFirstUse));
        // For all that the others know, the founder goes on and acknowledges writes.
        nodes.close();
        nodes.wipe(founder);
        nodes.failing = _ -> false;
        nodes.prefix += "emptied/";

        nodes.start("abc".replace(founder, "").split(""));
        eventually().until(() -> !record(NEW_SLOT).unused());
        nodes.start(founder);

        eventually().until(() -> any().problem().contains("--old-disk) of " + founder));
        assertThat(nodes.running.values()).noneMatch(member -> member.led.containsKey(SLOTS));
    }

    private ReplicationNodes.Member start(String node) throws Exception {
        nodes.start(node);
        return nodes.get(node);
    }

    private void startThree() throws Exception {
        nodes.start("a", "b", "c");
        nodes.awaitSettled();
        nodes.putInSlots("first");
    }

    /** Adds a slot, as a move does, and returns its record from before the step that matches. */
    private GroupRecord addSlotUntil(Predicate<RecordFields> step) {
        CompletableFuture<Boolean> held = hold(NEW_SLOT, step);
        any().slots().require(new Slots.Demand(SLOTS + 1, true));
        eventually().until(held::isDone);
        eventually()
                .until(() ->
                        nodes.running.values().stream()
                                .allMatch(each -> find(each.replication, NEW_SLOT).isPresent()));
        return record(NEW_SLOT);
    }

    /** The future completes when a node first tries the step. */
    private CompletableFuture<Boolean> hold(GroupName group, Predicate<RecordFields> step) {
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        nodes.failing =
                write -> {
                    boolean matches = write.key().endsWith("/" + group) && step.test(fields(write));
                    if (matches) {
                        held.complete(true);
                    }
                    return matches;
                };
        return held;
    }

    private static RecordFields fields(Registry.Write write) {
        return RecordFields.parse(Objects.requireNonNull(write.value()));
    }

    private static int voters(RecordFields record) {
        return record.text("voters", "").split(" ", -1).length;
    }

    private static boolean isFirstUse(RecordFields record) {
        return record.number("unused", 1) == 0;
    }

    /** Returns where the old disk is kept. */
    private Path replaceDisk(String node) throws Exception {
        nodes.stop(node);
        Path kept = Files.move(directory.resolve(node), directory.resolve("kept"));
        nodes.failing = _ -> false;
        nodes.start(node);
        return kept;
    }

    private void assertNewSlotWorks() {
        eventually().untilAsserted(() -> assertThat(any().problem()).isEmpty());
        nodes.awaitSettled();
        eventually().untilAsserted(() -> put(nodes.slot(SLOTS), "new"));
        assertThat(record(NEW_SLOT).voters()).hasSize(3);
    }

    private static String founderOf(GroupRecord group) {
        return PeerRecord.nodeOf(group.leader());
    }

    private Replication any() {
        return nodes.running.values().iterator().next().replication;
    }

    private GroupRecord record(GroupName name) {
        return eventually().until(() -> find(any(), name), Optional::isPresent).orElseThrow();
    }

    private static Optional<GroupRecord> find(Replication node, GroupName name) {
        return node.groups().stream().filter(group -> group.name().equals(name)).findAny();
    }
}
