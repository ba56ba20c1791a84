package io.rotamq.replication.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.replication.placement.Inventory.Copy;
import io.rotamq.replication.placement.Inventory.Group;
import io.rotamq.replication.placement.Inventory.State;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecoveryPlanTest {
    private static final GroupName SLOT = new GroupName.Slot(0);
    private static final GroupName STORE = new GroupName.NodeStore("b");

    /** As another node reads it from etcd. */
    private static FoundingNode disk(long fileTime, Map<GroupName, Group> groups) {
        int slots = groups.containsKey(SLOT) ? 1 : 0;
        return FoundingNode.of(
                new FoundingNode(fileTime, new Inventory("old", slots, slots, groups), false)
                        .fields());
    }

    private static Group at(long term, long index) {
        return new Group("first", 5, State.USED, new Copy(term, index));
    }

    private static RecoveryPlan plan(FoundingNode a, FoundingNode b) {
        return RecoveryPlan.of(Map.of("a", a, "b", b, "empty", new FoundingNode(0, null, false)))
                .orElseThrow();
    }

    private static String source(GroupName name, Group onA, Group onB) {
        return plan(disk(2, Map.of(name, onA)), disk(1, Map.of(name, onB))).sources().get(name);
    }

    @Test
    void eachGroupComesFromItsLatestEntryWhateverTheFileTimes() {
        RecoveryPlan plan =
                plan(
                        disk(2, Map.of(SLOT, at(1, 10), STORE, at(1, 8))),
                        disk(1, Map.of(SLOT, at(1, 11), STORE, at(1, 7))));

        assertThat(plan.sources()).isEqualTo(Map.of(SLOT, "b", STORE, "a"));
    }

    @Test
    void aLaterTermBeatsALongerLogUnlessATermIsUnknown() {
        assertThat(source(SLOT, at(1, 20), at(2, 15))).isEqualTo("b");
        assertThat(source(SLOT, at(3, 15), at(0, 20))).isEqualTo("b");
    }

    @Test
    void ofEqualCopiesTheOwnersIsUsed() {
        assertThat(source(STORE, at(1, 7), at(1, 7))).isEqualTo("b");
    }

    @Test
    void aGroupThatWasCreatedAnewBeatsTheLongerLogOfItsPredecessor() {
        assertThat(source(SLOT, at(9, 99), new Group("second", 6, State.USED, new Copy(1, 2))))
                .isEqualTo("b");
    }

    @Test
    void theFounderAwaitsSlotsThatOnlyAnotherDiskKnowsOf() {
        RecordSet records =
                plan(disk(2, Map.of(STORE, at(1, 7))), disk(1, Map.of(SLOT, at(1, 3))))
                        .records(ClusterIdentity.create("a", "old"), true);

        assertThat(records.slotCount()).isEqualTo(1);
        assertThat(records.topology().missingDisks(SLOT)).containsExactly("b_backup");
        assertThat(RecoveryPlan.sourcesIn(records)).isEqualTo(Map.of(SLOT, "b", STORE, "a"));
    }

    @Test
    void aStaleReplicaDoesNotBringADroppedStoreBack() {
        GroupName removed = new GroupName.NodeStore("c");
        RecoveryPlan plan =
                plan(
                        disk(2, Map.of(removed, at(1, 7))),
                        disk(1, Map.of(removed, new Group("first", 9, State.DROPPED, null))));

        assertThat(plan.sources()).doesNotContainValue("a");
        assertThat(plan.describe()).doesNotContain("node-c");
        assertThat(plan.records(ClusterIdentity.create("a", "old"), true).topology().groups())
                .isEmpty();
    }

    @Test
    void aBackupOrAnotherClustersDiskCannotBeCompared() {
        FoundingNode disk = disk(1, Map.of(SLOT, at(1, 3)));
        FoundingNode foreign = new FoundingNode(1, new Inventory("other", 0, 0, Map.of()), false);

        assertThat(RecoveryPlan.of(Map.of("a", disk, "b", new FoundingNode(5, null, false))))
                .isEmpty();
        assertThat(RecoveryPlan.of(Map.of("a", disk, "b", foreign))).isEmpty();
    }
}
