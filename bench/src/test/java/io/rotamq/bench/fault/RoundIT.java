package io.rotamq.bench.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The schedule of faults. */
class RoundIT {
    @Test
    void theSeedDecidesTheScheduleAndEachPassHasEveryFault() {
        List<Fault> all = List.of(Fault.values());
        List<Round> rounds = Round.schedule(1, all, 100);

        assertThat(rounds)
                .isEqualTo(Round.schedule(1, all, 100))
                .isNotEqualTo(Round.schedule(2, all, 100));
        assertThat(rounds.subList(all.size(), 2 * all.size()))
                .map(Round::fault)
                .hasSameElementsAs(all);
    }

    @Test
    void theSeedDecidesTheStartsAndEveryOrderOfNodesAndEtcdOccurs() {
        List<Round> rounds = Round.schedule(1, List.of(Fault.RESTORE_DIRECTORY), 300);

        assertThat(rounds).allMatch(round -> round.starts().equals(round.starts()));
        assertThat(rounds.stream().map(RoundIT::order).distinct())
                .hasSize(24)
                .allSatisfy(order ->
                        assertThat(order).containsExactlyInAnyOrder(0, 1, 2, Testbed.ETCD));
    }

    @Test
    void theLateNodeStartsLastAndMayOrMayNotBeTheEmptyOne() {
        List<Round> rounds = Round.schedule(1, List.of(Fault.KILL_ALL_ETCD_AND_DISK_WIPE), 30);

        for (Round round : rounds) {
            assertThat(order(round)).containsExactlyInAnyOrder(0, 1, 2, Testbed.ETCD);
            assertThat(round.starts().steps())
                    .map(StartPlan.Step::late)
                    .containsExactly(false, false, false, true);
        }
        assertThat(rounds)
                .map(round -> order(round).getLast() == round.victim())
                .contains(true, false);
    }

    @Test
    void mostSlowDisksAreThoseOfTheLeaderAndAllLastLongEnoughForAHandOver() {
        List<Round> rounds = Round.schedule(1, List.of(Fault.SLOW_DISK), 100);

        assertThat(rounds).allMatch(round -> round.hold().toSeconds() >= 8);
        assertThat(rounds)
                .map(round -> Aim.of(round.seed()))
                .contains(Aim.values())
                .filteredOn(Aim.STREAM_LEADER::equals)
                .hasSizeGreaterThan(50);
    }

    @Test
    void aRoundObservesTheNodesThatItsFaultSparesOrElseAll() {
        assertThat(new Round(Fault.FROZEN_DISK, 1, Duration.ZERO, 0).observed())
                .containsExactly(0, 2);
        assertThat(new Round(Fault.ALL_DISKS_SLOW, 1, Duration.ZERO, 0).observed())
                .containsExactly(0, 1, 2);
    }

    private static List<Integer> order(Round round) {
        return round.starts().steps().stream().map(StartPlan.Step::process).toList();
    }
}
