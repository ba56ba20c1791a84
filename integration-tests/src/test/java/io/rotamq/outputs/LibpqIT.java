package io.rotamq.outputs;

import static io.rotamq.worker.testkit.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.runner.database.DatabaseAddress;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Wait;
import io.rotamq.worker.testkit.Fixtures;
import io.rotamq.worker.testkit.Postgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives the same URL, variables and files to the runner's connection and to psql, and compares the
 * sessions. {@code -Dpsql=PATH} names a newer psql, which is then asked about more of the cases.
 */
class LibpqIT {
    private static final Path RESOURCES = Path.of("src/test/resources/libpq").toAbsolutePath();
    private static final String SESSION =
            """
            SELECT format('user=%s db=%s app=%s tls=%s socket=%s geqo=%s %s UTC, %s from 01/02/2027',
              current_user, current_database(), replace(current_setting('application_name'), 'psql', 'rotamq'),
              coalesce(version, 'none'), CASE WHEN inet_server_addr() IS NULL THEN 'unix' ELSE 'tcp' END,
              current_setting('geqo'),
              to_char('2026-07-01 12:00'::timestamptz AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI'),
              '01/02/2027'::date)
            FROM pg_stat_ssl WHERE pid = pg_backend_pid()
            """;
    private static final String RULES =
            """
            local     all all                    trust
            hostssl   all certified 127.0.0.1/32 cert
            host      all guarded   127.0.0.1/32 scram-sha-256
            hostssl   all encrypted 127.0.0.1/32 trust
            hostnossl all plain     127.0.0.1/32 trust
            host      all test,tokyo,berlin 127.0.0.1/32 trust
            """;

    @TempDir private static Path files;
    private static Postgres server;
    private static int closedPort;
    private static String psql;
    private static int psqlVersion;

    @BeforeAll
    static void start() throws Exception {
        psql = System.getProperty("psql", Postgres.program("psql"));
        String version = run(Map.of(), psql, "--version").awaitExit();
        psqlVersion = Integer.parseInt(version.replaceFirst("(?s)\\D*(\\d+).*", "$1"));
        run(System.getenv(), "sh", RESOURCES.resolve("files.sh")).awaitExit();
        server = Postgres.separate();
        closedPort = FreePort.take();
        Path data = server.directory().resolve("data");
        for (String name : List.of("server.crt", "server.key", "ca.crt")) {
            Files.setOwner(
                    Files.copy(files.resolve(name), data.resolve(name)), Files.getOwner(data));
        }
        Files.writeString(data.resolve("pg_hba.conf"), RULES);
        String url = Postgres.url(server.port);
        for (String sql :
                List.of(
                        "CREATE DATABASE berlin",
                        """
                        ALTER DATABASE berlin SET timezone = 'Europe/Berlin';
                        ALTER DATABASE berlin SET datestyle = 'ISO, DMY';
                        CREATE USER certified; CREATE USER encrypted; CREATE USER plain; CREATE USER berlin;
                        CREATE USER guarded PASSWORD 'p:a\\ss'; CREATE USER tokyo;
                        ALTER USER tokyo SET timezone = 'Asia/Tokyo';
                        ALTER USER tokyo SET datestyle = 'German'\
                        """,
                        "ALTER SYSTEM SET timezone = 'America/Chicago'",
                        "ALTER SYSTEM SET ssl_ca_file = 'ca.crt'",
                        "ALTER SYSTEM SET ssl = on",
                        "SELECT pg_reload_conf()")) {
            Fixtures.execute(url, sql);
        }
        eventually(() -> assertThat(Fixtures.column(url, "SHOW ssl")).containsExactly("on"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    static Stream<String> cases() throws IOException {
        return Files.readAllLines(RESOURCES.resolve("cases.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void aUrlMeansWhatItMeansToPsql(String line) throws Exception {
        List<String> columns = Stream.of(expand(line).split("\\|")).map(String::strip).toList();
        String url = columns.get(0);
        Map<String, String> variables = variables(columns.get(1));
        String expected = columns.get(2);
        boolean refused = expected.startsWith("! ");
        String session = "";
        if (refused) {
            assertThatThrownBy(() -> session(url, variables))
                    .isInstanceOfAny(SQLException.class, IllegalArgumentException.class)
                    .hasMessageContaining(expected.substring(2));
        } else {
            session = session(url, variables);
            assertThat(session).contains(expected);
        }
        String since = columns.size() > 3 ? columns.get(3) : "0";
        if (since.equals("never") || Integer.parseInt(since) > psqlVersion) {
            return;
        }
        Child other = run(variables, psql, "-XAtw", "-c", SESSION, url);
        assertThat(other.awaitStatus(Wait.LIMIT)).as(other.output()).isEqualTo(refused ? 2 : 0);
        if (!refused) {
            assertThat(other.output()).isEqualToIgnoringNewLines(session);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sslmode=require", "sslmode=disable", "host={socket}"})
    void largeValuesTimeOutsAndCancellingWorkOnEachKindOfSocket(String parameter) throws Exception {
        try (Connection connection = connect(expand("postgresql://?" + parameter), variables(""));
                PreparedStatement echo = connection.prepareStatement("SELECT ?::text");
                Statement sleep = connection.createStatement()) {
            assertThat(connection.getNetworkTimeout()).isZero();
            String large = "ä".repeat(1 << 20);
            echo.setString(1, large);
            try (ResultSet row = echo.executeQuery()) {
                assertThat(row.next() && row.getString(1).equals(large)).isTrue();
            }
            sleep.setQueryTimeout(1);
            assertThatThrownBy(() -> sleep.execute("SELECT pg_sleep(80)"))
                    .hasMessageContaining("canceling statement");
            connection.setNetworkTimeout(Runnable::run, 100);
            assertThatThrownBy(() -> Fixtures.column(connection, "SELECT pg_sleep(80)"))
                    .hasRootCauseMessage("Read timed out");
        }
    }

    @Test
    void aHostThatNeverAnswersIsPassedOverAfterTheTimeOut() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.ofLiteral(Fixtures.HOST))) {
            String url =
                    "postgresql://127.0.0.1:%d,127.0.0.1:%d?connect_timeout=3"
                            .formatted(frozen.getLocalPort(), server.port);
            assertThat(session(url, variables(""))).contains("user=test");
        }
    }

    private static String expand(String text) throws IOException {
        return text.replace("{}", files.toString())
                .replace("{port}", String.valueOf(server.port))
                .replace("{closed}", String.valueOf(closedPort))
                .replace("{socket}", server.directory().toString())
                .replace("{peer}", Files.getOwner(server.directory()).getName());
    }

    /** Every case reaches the test's own server, also through what it leaves out. */
    private static Map<String, String> variables(String own) {
        Map<String, String> variables = new HashMap<>();
        variables.put("PGHOST", Fixtures.HOST);
        variables.put("PGPORT", String.valueOf(server.port));
        variables.put("PGUSER", "test");
        variables.put("PGDATABASE", "postgres");
        variables.put("HOME", files.resolve("empty").toString());
        variables.put("PGSYSCONFDIR", files.resolve("empty").toString());
        for (String each : Commands.words(own)) {
            String[] pair = each.split("=", 2);
            variables.put(pair[0], pair[1]);
        }
        return variables;
    }

    private static Connection connect(String url, Map<String, String> variables)
            throws SQLException {
        return DatabaseAddress.parse(url, variables).connect();
    }

    private static String session(String url, Map<String, String> variables) throws SQLException {
        try (Connection connection = connect(url, variables)) {
            return Fixtures.column(connection, SESSION).getFirst();
        }
    }

    private static Child run(Map<String, String> variables, Object... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(Commands.of(command)).directory(files.toFile());
        builder.environment().clear();
        builder.environment().putAll(variables);
        return new Child(builder, Files.createTempFile(files, "output", ".log"));
    }
}
