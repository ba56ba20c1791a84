package io.rotamq.runner.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing here connects. */
class DatabaseAddressTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "postgresql://app@ | localhost:5432/app",
                "postgres://app:s%40cret@db/a+b | db:5432/a%2Bb",
                "postgresql://app:p@ss?@db:6432,[::1]/app?sslmode=require | db:6432,[::1]:5432/app",
                "postgresql:///app?host=db&port=6432 | db:6432/app",
                "jdbc:postgresql://db/app?user=a@b&password=secret | db:5432/app",
                "jdbc:postgresql://app:secret@db/app | db:5432/app",
                "jdbc:postgresql:app | localhost:5432/app",
                "postgresql://app:secret@%2Frun%2Fpg/app | %2Frun%2Fpg:5432/app",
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
                "postgresql://db/app?password=my&secret",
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gssencmode=require",
                "replication=database",
                "min_protocol_version=3.2",
                "oauth_issuer=secret",
                "scram_client_key=secret",
                "sslhostnameverifier=example.Verifier"
            })
    void refusesAParameterOfTheLoginThatItCannotHonour(String parameter) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DatabaseAddress.parse("postgresql://db?" + parameter, Map.of()))
                .withMessageContainingAll(parameter.replaceFirst("=.*", ""), "is not supported")
                .withMessageNotContaining("secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tcp_user_timeout=5000",
                "sslcompression=1",
                "sslkeylogfile=keys",
                "gssdelegation=1",
                "client_encoding=LATIN1",
                "sslrootcert=missing.crt",
                "sslcert=missing.crt",
                "sslcrldir=.",
                "passfile=missing",
                "stringtype=varchar"
            })
    void warnsOfAnyOtherParameterThatItCannotHonour(String parameter, @TempDir Path home) {
        Map<String, String> variables = Map.of("HOME", home.toString());
        assertThat(DatabaseAddress.parse("postgresql://db", variables).warnings()).isEmpty();
        assertThat(DatabaseAddress.parse("postgresql://db?" + parameter, variables).warnings())
                .singleElement()
                .asString()
                .contains(parameter.replaceFirst("=.*", ""));
    }

    @Test
    void warnsThatSslTrueChecksLessThanInAJdbcUrl(@TempDir Path home) {
        Map<String, String> variables = Map.of("HOME", home.toString());
        assertThat(DatabaseAddress.parse("postgresql://db?ssl=true", variables).warnings())
                .singleElement()
                .asString()
                .contains("sslmode=verify-full");
        assertThat(DatabaseAddress.parse("jdbc:postgresql://db?ssl=true", variables).warnings())
                .isEmpty();
    }

    @Test
    void connectsFromTheDriversLocalSocketAddress() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            String url =
                    "jdbc:postgresql://127.0.0.1:%d/db?localSocketAddress=127.0.0.2&loginTimeout=1"
                            .formatted(silent.getLocalPort());
            assertThatThrownBy(DatabaseAddress.parse(url, Map.of())::connect)
                    .hasMessageContaining("cannot connect");

            try (Socket client = silent.accept()) {
                assertThat(client.getInetAddress().getHostAddress()).isEqualTo("127.0.0.2");
            }
        }
    }

    @Test
    void warnsOfAPasswordFileThatEveryUserCanRead(@TempDir Path home) throws IOException {
        Path file = Files.writeString(home.resolve(".pgpass"), "*:*:*:*:secret");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(DatabaseAddress.parse("postgresql://db", Map.of("HOME", "" + home)).warnings())
                .containsExactly("every user can read " + file + "; use chmod 600");
    }
}
