package io.rotamq.replication.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementTest {
    private static final GroupName STORE = new GroupName.NodeStore("n0");

    @Test
    void spreadsLeadersAndReplicasEvenlyOverDistinctNodes() {
        Random random = new Random(1);
        for (int round = 0; round < 30; round++) {
            int nodes = 1 + random.nextInt(30);
            Topology topology = topology(nodes, 3, 1 + random.nextInt(60), Set.of());
            List<List<String>> slots =
                    topology.slotNames().stream().map(new Placement(topology)::of).toList();

            assertThat(slots).allMatch(peers -> Set.copyOf(peers).size() == Math.min(3, nodes));
            assertThat(spread(topology, slots.stream().map(List::getFirst).toList()))
                    .isLessThanOrEqualTo(1);
            assertThat(spread(topology, slots.stream().flatMap(List::stream).toList()))
                    .isLessThanOrEqualTo(2);
        }
    }

    @Test
    void aNodesStoreIsOnItselfAndItsSuccessors() {
        assertThat(
                        new Placement(topology(5, 3, 0, Set.of("n4_x")))
                                .of(new GroupName.NodeStore("n3")))
                .containsExactly("n3_x", "n0_x", "n1_x");
    }

    @Test
    void anyVotersConvergeInStepsThatAddOneAndKeepTheRedundancy() {
        Random random = new Random(2);
        for (int round = 0; round < 200; round++) {
            int replicas = 1 + random.nextInt(5);
            Topology topology = topology(8, replicas, 0, Set.of());
            Placement placement = new Placement(topology);
            Set<String> voters = new HashSet<>(Set.of("n0_x"));
            random.ints(random.nextInt(6), 0, 8).mapToObj(n -> "n" + n + "_x").forEach(voters::add);
            for (int step = 0; step < 12; step++) {
                Set<String> next =
                        placement.nextVoters(joinedByAll(topology), voters, "n0_x", voters);
                assertThat(next.stream().filter(Predicate.not(voters::contains)))
                        .hasSizeLessThan(2);
                assertThat(next).hasSizeGreaterThanOrEqualTo(Math.min(replicas, voters.size()));
                voters = next;
            }
            assertThat(voters).containsExactlyInAnyOrderElementsOf(placement.of(STORE));
        }
    }

    @Test
    void replacesADeadVoterButMovesNoWorkingOneWhileAnotherIsDown() {
        Topology topology = topology(4, 3, 0, Set.of());
        Placement placement = new Placement(topology);
        Set<String> voters = Set.of("n0_x", "n1_x", "n3_x");

        assertThat(
                        placement.nextVoters(
                                joinedByAll(topology), voters, "n0_x", Set.of("n0_x", "n1_x")))
                .containsOnly("n0_x", "n1_x", "n2_x");
        assertThat(
                        placement.nextVoters(
                                joinedByAll(topology), voters, "n0_x", Set.of("n0_x", "n3_x")))
                .isEqualTo(voters);
    }

    @Test
    void aNodeThatStopsWhileItIsDrainedKeepsItsOnlyCopies() {
        Topology all = topology(2, 1, 0, Set.of());
        Map<GroupName, GroupRecord> groups = Map.of(STORE, joinedByAll(all));
        Set<String> stopped = Set.of("n0_x");

        assertThat(
                        new Topology(0, all.peers(), Set.of("n1_x"), stopped, Set.of(), groups)
                                .isVacant(STORE))
                .isFalse();
        assertThat(
                        new Topology(0, all.peers(), Set.of("n1_x"), stopped, stopped, groups)
                                .isVacant(STORE))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "n0_old, '', true",
        "n0_old, n1_x, true",
        "n0_x, n1_old, true",
        "n0_old n1_x, n2_x, true",
        "n0_old n1_x n2_x, '', false",
        "n0_x n1_x, n2_old, false",
        "n0_x, '', false"
    })
    void onlyAnUnusedGroupIsCreatedAgainForALostMajorityOfDisks(
            String voters, String adding, boolean again) {
        for (GroupName name : List.of(STORE, new GroupName.Slot(0))) {
            GroupRecord group =
                    new GroupRecord(
                            name,
                            new UUID(0, 0),
                            1,
                            "n0_x",
                            0,
                            Set.of(voters.split(" ", -1)),
                            Set.of(),
                            adding,
                            false,
                            Set.of(),
                            true);
            assertThat(isCreatedAgain(group)).isEqualTo(again);
            if (name instanceof GroupName.Slot) {
                assertThat(isCreatedAgain(group.used())).isFalse();
            }
        }
    }

    /** No node is running, which must not count as the loss of its disk. */
    private static boolean isCreatedAgain(GroupRecord group) {
        Topology topology =
                new Topology(
                        1,
                        topology(3, 3, 1, Set.of()).peers(),
                        Set.of(),
                        Set.of(),
                        Set.of(),
                        Map.of(group.name(), group));
        return topology.isVacant(group.name()) && topology.missingDisks().isEmpty();
    }

    @Test
    void aDamagedVoterLosesItsVoteOnlyIfTheOthersAreAWorkingMajority() {
        Placement placement = new Placement(topology(3, 3, 0, Set.of()));
        GroupRecord group = ofThree(Set.of("n1_x"), Set.of());

        assertThat(placement.nextVoters(group, group.voters(), "n0_x", Set.of("n0_x", "n2_x")))
                .containsOnly("n0_x", "n2_x");
        assertThat(placement.nextVoters(group, group.voters(), "n0_x", Set.of("n0_x")))
                .isEqualTo(group.voters());
    }

    @Test
    void aSilentPeerMeansABrokenLinkUnlessItIsDownOrDamaged() {
        Set<String> n1 = Set.of("n1_x");
        Set<String> all = Set.of("n0_x", "n1_x", "n2_x");

        assertThat(missesRunningNode(all, ofThree(Set.of(), n1))).isTrue();
        assertThat(missesRunningNode(all, ofThree(Set.of(), Set.of()))).isFalse();
        assertThat(missesRunningNode(all, ofThree(n1, n1))).isFalse();
        assertThat(missesRunningNode(Set.of("n0_x", "n2_x"), ofThree(Set.of(), n1))).isFalse();
    }

    @Test
    void aMinorityThatMayHaveMissedASlotDoesNotCreateItAgain() {
        assertThat(mayCreateSlot(3, Set.of("n2_x"))).isFalse();
        assertThat(mayCreateSlot(3, Set.of("n1_x", "n2_x"))).isTrue();
    }

    @Test
    void anyNodeCreatesASlotWithOneReplica() {
        assertThat(List.of("n0_x", "n1_x", "n2_x")).allMatch(id -> mayCreateSlot(1, Set.of(id)));
    }

    private static boolean mayCreateSlot(int replicas, Set<String> live) {
        Map<String, PeerRecord> peers = topology(3, replicas, 1, Set.of()).peers();
        return new Placement(new Topology(1, peers, live, Set.of(), Set.of(), Map.of()))
                .mayCreate(new GroupName.Slot(0));
    }

    private static boolean missesRunningNode(Set<String> live, GroupRecord own) {
        Map<String, PeerRecord> peers = topology(3, 3, 0, Set.of()).peers();
        return new Placement(new Topology(0, peers, live, Set.of(), Set.of(), Map.of(STORE, own)))
                .missesRunningNode("n0_x");
    }

    private static GroupRecord ofThree(Set<String> damaged, Set<String> lagging) {
        Set<String> voters = Set.of("n0_x", "n1_x", "n2_x");
        return new GroupRecord(
                STORE, new UUID(0, 0), 1, "n0_x", 0, voters, damaged, "", true, lagging, false);
    }

    private static GroupRecord joinedByAll(Topology topology) {
        return new GroupRecord(
                STORE,
                new UUID(0, 0),
                1,
                "n0_x",
                0,
                Set.of("n0_x"),
                topology.live(),
                "",
                true,
                Set.of(),
                false);
    }

    private static int spread(Topology topology, List<String> placed) {
        var counts =
                topology.live().stream()
                        .mapToInt(peer -> Collections.frequency(placed, peer))
                        .summaryStatistics();
        return counts.getMax() - counts.getMin();
    }

    private static Topology topology(int nodes, int replicas, int slots, Set<String> removed) {
        Map<String, PeerRecord> peers =
                IntStream.range(0, nodes)
                        .mapToObj(n -> new PeerRecord("n" + n + "_x", "", replicas, Set.of()))
                        .collect(Collectors.toMap(PeerRecord::node, peer -> peer));
        return new Topology(
                slots,
                peers,
                peers.values().stream().map(PeerRecord::id).collect(Collectors.toSet()),
                removed,
                Set.of(),
                Map.of());
    }
}
