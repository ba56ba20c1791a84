package io.rotamq.core.plaingroup.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RandomChoiceTest {
    private static final int MESSAGES = 40_000;

    @ParameterizedTest
    @EnumSource(names = {"RANDOM", "LOCAL"})
    void spreadsOverAllWorkersAlike(StrategyName name) {
        StrategyFixture choosing = new StrategyFixture(name).crowd(8);
        assertThat(counts(choosing)).hasSize(8).allSatisfy((worker, n) -> isFair(n, 8));
    }

    @Test
    void leavesTheShareOfWhoIsPassedOverToAllOthersAlike() {
        StrategyFixture choosing = new StrategyFixture(StrategyName.RANDOM).crowd(8);
        choosing.fill("m2");
        choosing.fill("m3");
        choosing.disconnect("m6");
        assertThat(counts(choosing)).hasSize(5).allSatisfy((worker, n) -> isFair(n, 5));
    }

    @Test
    void asksEverybodyOnceBeforeItGivesUp() {
        StrategyFixture choosing = new StrategyFixture(StrategyName.RANDOM).crowd(9);
        choosing.names().forEach(choosing::fill);
        assertThat(choosing.next("p")).isEqualTo("-");
        assertThat(choosing.claim.result().skipped())
                .hasSize(9)
                .extracting(DispatchResult.Skipped::worker)
                .doesNotHaveDuplicates();
        choosing.relieve("m4");
        assertThat(choosing.next("p")).isEqualTo("m4");
    }

    @Test
    void repeatsItsDrawsWithTheSameSeed() {
        StrategyFixture one = new StrategyFixture(StrategyName.RANDOM).join("a", "b", "c", "d");
        StrategyFixture same = new StrategyFixture(StrategyName.RANDOM).join("a", "b", "c", "d");
        assertThat(one.next("p", 50)).isEqualTo(same.next("q", 50));
    }

    private static void isFair(int count, int workers) {
        assertThat(count).isBetween(MESSAGES * 8 / 10 / workers, MESSAGES * 12 / 10 / workers);
    }

    private static Map<String, Integer> counts(StrategyFixture choosing) {
        Map<String, Integer> counts = new TreeMap<>();
        for (int i = 0; i < MESSAGES; i++) {
            counts.merge(choosing.next("p"), 1, Integer::sum);
        }
        return counts;
    }
}
