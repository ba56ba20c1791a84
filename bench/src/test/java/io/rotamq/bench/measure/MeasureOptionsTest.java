package io.rotamq.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class MeasureOptionsTest {
    private static final Plan OWN = Plan.of(36, 2).withRows("small");

    @Test
    void anOptionReplacesOnlyItsOwnPartOfATablesPlan() {
        assertThat(plan()).isEqualTo(OWN);
        assertThat(plan("--warmup=0", "--runs=5")).isEqualTo(new Plan(0, 5, 2, OWN.rows()));
        assertThat(plan("--rows=.").rows().pattern()).isEqualTo(".");
        assertThat(plan("--quick")).isEqualTo(new Plan(0, 1, 0.3, OWN.rows()));
    }

    @Test
    void refusesARunWithoutLength() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> plan("--duration=0"))
                .withMessageContaining("--duration");
    }

    private static Plan plan(String... arguments) {
        return CommandLine.populateCommand(new MeasureOptions(), arguments).applyTo(OWN);
    }
}
