package io.rotamq.runner.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StatementScannerTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT ':key', 'it''s :key?', \":key\", '\\'",
                "SELECT E'\\' :key', e'a''\\':key'",
                "SELECT $$ :key ' $$, $tag$ $$ :key; $tag$, a$b$c",
                "SELECT 1 -- :key's\n, 2 /* :key /* ' */ ; */",
                "SELECT a::time, b[1:id], b[n:2], b[:n], f(a := 1)",
            })
    void leavesAloneWhatIsNoParameter(String sql) {
        JobStatement statement = StatementScanner.scan(sql, true);
        assertThat(statement.sql()).isEqualTo(sql);
        assertThat(statement.parameters()).isEmpty();
    }

    @Test
    void tellsParametersFromOperatorsAndCasts() {
        JobStatement statement =
                StatementScanner.scan(
                        "select :payload::jsonb?:KEY, p ?| ARRAY[:id,:topic], :time; -- end", true);
        assertThat(statement.sql())
                .isEqualToIgnoringWhitespace(
                        "select ?::jsonb ?? ?, p ??| ARRAY[?,?], CAST(? AS timestamptz)")
                .doesNotContain("???");
        assertThat(statement.parameters())
                .extracting(Parameter::label)
                .containsExactly(":payload", ":key", ":id", ":topic", ":time");
    }

    @Test
    void followsSqlitesQuotesAndComments() {
        assertThat(
                        StatementScanner.scan(
                                        "REPLACE INTO [a:id] (`:id`) /* /* */ VALUES (:key)", false)
                                .parameters())
                .containsExactly(Parameter.KEY);
    }

    @Test
    void takesAFileAsEditorsWriteIt() {
        assertThat(
                        StatementScanner.scan("-- a\r\nSELECT\u00a0:id\u00a0;\r\n\u00a0", true)
                                .parameters())
                .containsExactly(Parameter.ID);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "-- nothing | is empty",
                "COMMIT | begins with COMMIT",
                "SELECT 1; COMMIT | one statement only",
                "SELECT :paylod | has :paylod, but its parameters are :payload, :bytes",
                "SELECT $1 | has $1",
                "SELECT 'a | closing '",
                "SELECT $a$ $$ | closing $a$",
                "SELECT /* /* */ | without its */",
            })
    void namesWhatIsWrong(String sql, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> StatementScanner.scan(sql, true))
                .withMessageContaining(message);
    }
}
