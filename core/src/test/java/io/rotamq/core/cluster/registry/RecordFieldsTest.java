package io.rotamq.core.cluster.registry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordFieldsTest {
    @Test
    void readWhatTheyWrote() {
        String text = new RecordFields().with("name", "a b=c%").with("count", 7).toString();

        assertThat(RecordFields.parse(text).text("name")).isEqualTo("a b=c%");
        assertThat(RecordFields.parse(text).number("count", 0)).isEqualTo(7);
    }

    /** Whatever somebody wrote into the registry, the node goes on. */
    @Test
    void takeWhatIsDamagedForAbsent() {
        RecordFields facts = RecordFields.parse("name=%zz cut=%4 count=many rest=whole =x lonely");

        assertThat(facts.text("name")).isNull();
        assertThat(facts.text("cut")).isNull();
        assertThat(facts.number("count", 3)).isEqualTo(3);
        assertThat(facts.text("rest")).isEqualTo("whole");
    }
}
