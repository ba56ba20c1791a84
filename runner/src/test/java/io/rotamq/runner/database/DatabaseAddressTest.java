package io.rotamq.runner.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing here connects. */
class DatabaseAddressTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "postgresql:// | localhost/",
                "postgres://app:s%40cret@db/a+b | db:5432/a%2Bb",
                "postgresql://app:p@ss?@db:6432,[::1]/app?sslmode=require | db:6432,[::1]:5432/app",
                "postgresql:///app?host=db&port=6432 | db:6432/app",
                "jdbc:postgresql://db/app?user=a@b&password=secret | db:5432/app",
                "jdbc:postgresql://app:secret@db/app | db:5432/app",
                "jdbc:postgresql:app | localhost/app",
                "postgresql://?service=meters | ?service=meters",
            })
    void keepsTheLoginOutOfTheUrl(String given, String expected) {
        assertThat(DatabaseAddress.parse(given, Map.of()).url())
                .isEqualTo("jdbc:postgresql://" + expected);
    }

    @Test
    void variablesFillInWhatTheUrlLeavesOut() {
        Map<String, String> variables =
                Map.of("PGHOST", "::1", "PGPORT", "6432", "PGDATABASE", "a");
        assertThat(DatabaseAddress.parse("postgresql://", variables).url())
                .isEqualTo("jdbc:postgresql://[::1]:6432/a");
        assertThat(DatabaseAddress.parse("postgresql://db/b", variables).url())
                .isEqualTo("jdbc:postgresql://db:6432/b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgresql://app:secret/1@db/app",
                "postgresql://app:secret%zz@db/app",
                "postgresql://app:secret",
                "postgresql://app:secret@db:99999/app",
                "postgresql://app:secret@%2Frun%2Fpostgresql/app",
                "host=db password=secret",
                "app:secret@db/app",
                "mysql://app:secret@db/app",
            })
    void refusesAMalformedUrlWithoutQuotingIt(String given) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DatabaseAddress.parse(given, Map.of()))
                .withMessageNotContaining("secret")
                .withNoCause();
    }
}
