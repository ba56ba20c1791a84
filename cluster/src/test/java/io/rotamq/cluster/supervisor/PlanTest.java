package io.rotamq.cluster.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.supervisor.EtcdMembership.Founding;
import io.rotamq.cluster.supervisor.EtcdMembership.Role;
import io.rotamq.cluster.supervisor.MemberReport.Health;
import io.rotamq.cluster.supervisor.Plan.Step;
import io.rotamq.formats.address.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The decisions of the peers, alone and against a model of etcd. */
class PlanTest {
    private static final List<Peer> PEERS = Peer.parseAll("a=h1,b=h2,c=h3");
    private static final Founding FIRST = new Founding(1, "first", Map.of());

    private static MemberReport empty(Peer self, List<Peer> listed) {
        return new MemberReport(self, listed, UUID.randomUUID().toString(), null, Health.WAITING);
    }

    private static MemberReport empty(int index) {
        return empty(PEERS.get(index), PEERS);
    }

    private static MemberReport voter(int index, List<Peer> listed, Health health) {
        EtcdMembership membership =
                EtcdMembership.founding(FIRST, PEERS.get(index), PEERS)
                        .voting(index + 1, new EtcdMembership.Voters(PEERS, 1));
        return new MemberReport(listed.get(index), listed, "used", membership, health);
    }

    private static MemberReport voter(int index, Health health) {
        return voter(index, PEERS, health);
    }

    @Test
    void twoEmptyPeersWaitForTheThirdAndNameIt() {
        assertThat(Plan.next(empty(0), List.of(empty(1))))
                .isEqualTo(new Step.Stay("waiting for c=h3:7883"));
    }

    @Test
    void peersWithDifferentListsFoundNothing() {
        MemberReport other = empty(PEERS.get(2), Peer.parseAll("a=h1,c=h3"));

        assertThat(Plan.next(empty(0), List.of(empty(1), other)).toString())
                .contains("cluster.peers differs at c=h3");
    }

    @Test
    void anEmptyPeerWaitsForAnElectionAndThenJoins() {
        assertThat(Plan.next(empty(0), List.of(voter(1, Health.WAITING), voter(2, Health.WAITING))))
                .isInstanceOf(Step.Stay.class);
        assertThat(Plan.next(empty(0), List.of(voter(1, Health.SERVING))))
                .isEqualTo(new Step.Join(PEERS.get(1), FIRST));
    }

    @Test
    void damagedMembersAndNewAddressesCountAsLostDisks() {
        List<Peer> moved = Peer.parseAll("a=h1,b=new2,c=new3");

        assertThat(Plan.next(voter(0, Health.WAITING), List.of(voter(1, Health.DAMAGED), empty(2))))
                .isInstanceOf(Step.Found.class);
        assertThat(
                        Plan.next(
                                voter(0, moved, Health.WAITING),
                                List.of(
                                        voter(1, moved, Health.WAITING),
                                        voter(2, moved, Health.WAITING))))
                .isInstanceOf(Step.Found.class);
    }

    @Test
    void votersThatAreNoLongerListedStillPreventAFounding() {
        MemberReport alone = voter(0, PEERS.subList(0, 1), Health.WAITING);

        assertThat(Plan.next(alone, List.of(voter(1, Health.WAITING))))
                .isInstanceOf(Step.Stay.class);
        assertThat(Plan.next(alone, List.of())).isInstanceOf(Step.Found.class);
    }

    @Test
    void aQuorumThatWasGivenUpYieldsToItsSuccessor() {
        Founding next = new Founding(2, "second", Map.of());
        List<Peer> alone = PEERS.subList(0, 1);
        MemberReport successor =
                new MemberReport(
                        PEERS.get(0),
                        alone,
                        "used",
                        EtcdMembership.founding(next, PEERS.get(0), alone),
                        Health.SERVING);

        assertThat(
                        Plan.next(
                                voter(1, Health.SERVING),
                                List.of(successor, voter(2, Health.SERVING))))
                .isEqualTo(new Step.Join(PEERS.get(0), next));
        assertThat(Plan.next(successor, List.of(voter(1, Health.SERVING))))
                .isEqualTo(new Step.Stay(""));
    }

    @Test
    void aReportSurvivesTheWire() {
        MemberReport founded =
                new MemberReport(
                        PEERS.get(0),
                        Peer.parseAll("a=h1,b=[fd00::2]:9000"),
                        "ticket",
                        EtcdMembership.founding(
                                new Founding(3, "token", Map.of("a", "1", "b", "2")),
                                PEERS.get(0),
                                PEERS),
                        Health.DAMAGED,
                        "it ended with exit status 2",
                        -7,
                        true);

        for (MemberReport report : List.of(founded, empty(1))) {
            assertThat(StateFormat.report(StateFormat.write(report) + "later-key value\n"))
                    .isEqualTo(report);
        }
    }

    @Test
    void noOrderOfStartsStopsAndWipesGivesTwoQuorumsAndAllEndInOne() {
        for (int seed = 0; seed < 300; seed++) {
            Model model = new Model(new Random(seed));
            for (int step = 0; step < 120; step++) {
                model.step(step < 80);
                assertThat(model.withQuorum()).as("seed %d", seed).hasSizeLessThan(2);
            }
            for (int step = 0; step < 200 && !model.allServe(); step++) {
                model.step(false);
            }
            assertThat(model.allServe()).as("seed %d", seed).isTrue();
        }
    }

    /** Peers act one at a time, on reports that they fetched one at a time before. */
    private static final class Model {
        private final Random random;
        private final Map<String, MemberReport> peers = new TreeMap<>();
        private final Set<String> running = new TreeSet<>();
        private final Map<String, Map<String, MemberReport>> heard = new TreeMap<>();

        Model(Random random) {
            this.random = random;
            for (Peer peer : PEERS) {
                peers.put(peer.name(), empty(peer, PEERS));
                heard.put(peer.name(), new TreeMap<>());
            }
        }

        void step(boolean withFaults) {
            Peer peer = PEERS.get(random.nextInt(PEERS.size()));
            String name = peer.name();
            if (withFaults && random.nextInt(8) == 0) {
                running.remove(name);
                heard.get(name).clear();
                become(peer, random.nextBoolean() ? null : peers.get(name).membership());
            } else if (!running.add(name)) {
                actOrAsk(peer);
            }
        }

        private void actOrAsk(Peer peer) {
            Map<String, MemberReport> known = heard.get(peer.name());
            List<String> unasked = new ArrayList<>(peers.keySet());
            unasked.removeAll(known.keySet());
            if (!unasked.isEmpty()) {
                String other = unasked.get(random.nextInt(unasked.size()));
                known.put(
                        other,
                        running.contains(other) && !other.equals(peer.name())
                                ? report(other)
                                : null);
                return;
            }
            switch (Plan.next(
                    report(peer.name()),
                    known.values().stream().filter(Objects::nonNull).toList())) {
                case Step.Found(EtcdMembership membership) -> become(peer, membership);
                case Step.Join(Peer via, Founding founding) -> {
                    if (running.contains(via.name()) && withQuorum().contains(founding.token())) {
                        become(
                                peer,
                                new EtcdMembership(
                                        founding,
                                        peer,
                                        1,
                                        Role.VOTER,
                                        "",
                                        new EtcdMembership.Voters(PEERS, 0)));
                    }
                }
                case Step.Stay _, Step.Check _ -> {}
            }
            known.clear();
        }

        private void become(Peer peer, EtcdMembership membership) {
            peers.put(
                    peer.name(),
                    new MemberReport(
                            peer, PEERS, UUID.randomUUID().toString(), membership, Health.WAITING));
        }

        private MemberReport report(String name) {
            MemberReport stored = peers.get(name);
            boolean serves =
                    stored.membership() != null
                            && withQuorum().contains(stored.membership().founding().token());
            return new MemberReport(
                    stored.self(),
                    PEERS,
                    stored.ticket(),
                    stored.membership(),
                    serves ? Health.SERVING : Health.WAITING);
        }

        Set<String> withQuorum() {
            Map<String, Long> votes =
                    running.stream()
                            .map(name -> peers.get(name).membership())
                            .filter(Objects::nonNull)
                            .collect(
                                    Collectors.groupingBy(
                                            each -> each.founding().token(),
                                            Collectors.counting()));
            votes.values().removeIf(count -> count < 2);
            return votes.keySet();
        }

        boolean allServe() {
            return running.size() == PEERS.size()
                    && running.stream().allMatch(name -> report(name).isServing());
        }
    }
}
