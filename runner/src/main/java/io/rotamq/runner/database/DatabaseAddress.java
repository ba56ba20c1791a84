package io.rotamq.runner.database;

import static io.rotamq.tools.client.OptionValues.require;

import io.rotamq.formats.jni.UnpackedLibraries;
import io.rotamq.formats.text.TextFile;
import io.rotamq.runner.postgres.PostgresConnector;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * A database as users name it: by psql's URL and variables, by a JDBC URL, or as a SQLite file. The
 * login is kept apart from the URL, and no error quotes what the user gave, so that no message can
 * hold a password.
 */
public final class DatabaseAddress {
    private static final String SQLITE = "jdbc:sqlite:";

    private final String url;
    private final @Nullable PostgresConnector postgres;
    private final @Nullable Path passwordFile;

    private DatabaseAddress(
            String url, @Nullable PostgresConnector postgres, @Nullable Path passwordFile) {
        this.url = url;
        this.postgres = postgres;
        this.passwordFile = passwordFile;
    }

    /** Throws IllegalArgumentException with a message for the user. */
    public static DatabaseAddress parse(String given, Map<String, String> variables) {
        String text = given.strip();
        if (PostgresConnector.accepts(text)) {
            PostgresConnector postgres = new PostgresConnector(text, variables);
            return new DatabaseAddress(postgres.url(), postgres, null);
        }
        require(
                text.startsWith(SQLITE)
                        || !text.isEmpty()
                                && !text.matches(
                                        "(?s)jdbc:.*|\\w+\\s*=[^/]*\\s.*|\\w+=[^/]*|.*(://|:.*@|password=).*"),
                "the database URL must start with postgresql://, jdbc:postgresql: or jdbc:sqlite:,"
                        + " or be the path of a SQLite file");
        return new DatabaseAddress(
                text.startsWith(SQLITE) ? text : SQLITE + Path.of(text).toAbsolutePath().toUri(),
                null,
                null);
    }

    /** With a password that is read for each connection, so that it can be changed. */
    DatabaseAddress withPasswordFile(Path file) {
        DatabaseAddress changed = new DatabaseAddress(url, postgres, file);
        try {
            password(file);
        } catch (SQLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return changed;
    }

    private static String password(Path file) throws SQLException {
        try {
            return TextFile.read(file, 1)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .findFirst()
                    .orElseThrow(
                            () -> new SQLException("there is no password in " + file, "28000"));
        } catch (IOException e) {
            throw new SQLException("--database-password-file: " + e.getMessage(), "28000", e);
        }
    }

    public boolean isPostgres() {
        return postgres != null;
    }

    /** The JDBC URL, without a login. */
    public String url() {
        return url;
    }

    /** Names the parameters that are accepted but not honoured. */
    public List<String> warnings() {
        return postgres == null ? List.of() : postgres.warnings();
    }

    /** Opens a new connection. */
    public Connection connect() throws SQLException {
        if (postgres != null) {
            return postgres.connect(passwordFile == null ? null : password(passwordFile));
        }
        Properties sqlite = new Properties();
        // Read and write, but do not create: a mistyped path must not become a new database.
        sqlite.setProperty("open_mode", "66");
        try {
            return DriverManager.getConnection(url, sqlite);
        } finally {
            UnpackedLibraries.delete();
        }
    }
}
