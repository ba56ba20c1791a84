package io.rotamq.runner.postgres;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;

/** What {@code target_session_attrs} asks of a server. */
enum SessionKind {
    ANY(""),
    READ_WRITE("current_setting('transaction_read_only') = 'off'"),
    READ_ONLY("current_setting('transaction_read_only') = 'on'"),
    PRIMARY("NOT pg_catalog.pg_is_in_recovery()"),
    STANDBY("pg_catalog.pg_is_in_recovery()");

    private final String condition;

    SessionKind(String condition) {
        this.condition = condition;
    }

    /** All servers are tried for the first kind, and then for the second. */
    static List<SessionKind> wanted(Parameters given) {
        String attributes = given.get(Keyword.TARGET_SESSION_ATTRS, "any");
        if (attributes.equals("prefer-standby")) {
            return List.of(STANDBY, ANY);
        }
        if (!attributes.equals("any")) {
            return List.of(valueOf(attributes.toUpperCase(Locale.ROOT).replace('-', '_')));
        }
        String type = given.ofDriver().getOrDefault("targetServerType", "any");
        return switch (type) {
            case "any" -> List.of(ANY);
            case "primary", "master" -> List.of(READ_WRITE);
            case "secondary", "slave" -> List.of(READ_ONLY);
            case "preferPrimary" -> List.of(READ_WRITE, ANY);
            case "preferSecondary", "preferSlave" -> List.of(READ_ONLY, ANY);
            default ->
                    throw new IllegalArgumentException(
                            "the database's targetServerType cannot be '" + type + "'");
        };
    }

    boolean matches(Connection connection) throws SQLException {
        if (this == ANY) {
            return true;
        }
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT " + condition)) {
            return row.next() && row.getBoolean(1);
        }
    }

    /** Why a server that does not match was passed over. */
    String mismatch() {
        return switch (this) {
            case ANY, READ_WRITE -> "the server is read-only";
            case READ_ONLY -> "the server is not read-only";
            case PRIMARY -> "the server is a standby";
            case STANDBY -> "the server is not a standby";
        };
    }
}
