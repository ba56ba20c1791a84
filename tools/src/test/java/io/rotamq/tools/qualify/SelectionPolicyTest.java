package io.rotamq.tools.qualify;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.tools.qualify.SelectionPolicy.Selection;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SelectionPolicyTest {
    /** Three publishers in turn send on three topics; each digit is the selected member. */
    @ParameterizedTest
    @CsvSource({
        "111111111, One worker gets everything",
        "231231231, Round robin",
        "112112112, Affinity by topic",
        "111333111, Affinity by publisher",
        "123312123, Round robin per publisher",
        "112223331, Round robin per topic",
        "113212332, No fixed pattern (random or by load)"
    })
    void namesTheSimplestPolicyThatFits(String members, String policy) {
        List<Selection> sample =
                IntStream.range(0, 9)
                        .mapToObj(i ->
                                new Selection("p" + i / 3, "t" + i % 3, "w" + members.charAt(i)))
                        .toList();

        assertThat(SelectionPolicy.infer(sample, 3)).isEqualTo(policy);
    }
}
