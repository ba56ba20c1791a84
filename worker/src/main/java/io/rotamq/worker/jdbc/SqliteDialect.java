package io.rotamq.worker.jdbc;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.store.Checkpoint;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** SQLite: a lease is the database's write lock, which ends with its transaction or its process. */
final class SqliteDialect implements Dialect {
    /** BUSY, LOCKED, NOMEM, READONLY, IOERR, FULL, CANTOPEN and PROTOCOL. */
    private static final Set<Integer> TRANSIENT_CODES = Set.of(5, 6, 7, 8, 10, 13, 14, 15);

    private static final int SQLITE_ERROR = 1;

    /** SQLITE_OPEN_READWRITE and SQLITE_OPEN_URI. */
    static final String OPEN_WITHOUT_CREATING = "66";

    private final Duration lockTimeout;

    SqliteDialect(Duration lockTimeout) {
        this.lockTimeout = lockTimeout;
    }

    @Override
    public void configure(Sql sql) {
        sql.update("PRAGMA busy_timeout = " + lockTimeout.toMillis());
        sql.update("PRAGMA journal_mode = WAL");
        // The broker is acknowledged after the commit, so the commit must survive a power cut.
        sql.update("PRAGMA synchronous = FULL");
    }

    @Override
    public void createSchema(Sql sql) {
        Schema.create(sql, "TEXT", "BLOB", "INTEGER PRIMARY KEY AUTOINCREMENT");
    }

    @Override
    public boolean hasSchema(Sql sql) {
        String exists = "SELECT 1 FROM sqlite_master WHERE name = '{p}checkpoint'";
        return !sql.query(exists, row -> true).isEmpty();
    }

    @Override
    public List<Schema.Locked> lock(Sql sql, List<DeviceKey> keys, List<DeviceKey> read) {
        List<Schema.Locked> rows = new ArrayList<>();
        for (DeviceKey key : keys) {
            // Takes the write lock even if the row exists.
            sql.update(
                    "INSERT OR IGNORE INTO {p}checkpoint (device, generation) VALUES (?, ?)",
                    key.device(),
                    key.generation());
            rows.addAll(select(sql, key, "token + 1"));
        }
        read.forEach(key -> rows.addAll(select(sql, key, "0")));
        return rows;
    }

    private static List<Schema.Locked> select(Sql sql, DeviceKey key, String newToken) {
        return sql.query(
                "SELECT "
                        + Schema.CHECKPOINT
                        + ", "
                        + newToken
                        + " FROM {p}checkpoint WHERE device = ? AND generation = ?",
                Schema::locked,
                key.device(),
                key.generation());
    }

    @Override
    public void store(Sql sql, List<Checkpoint> checkpoints) {
        for (Checkpoint c : checkpoints) {
            sql.update(
                    Schema.INSERT + "VALUES (?, ?, ?, ?)" + Schema.OR_REPLACE,
                    c.key().device(),
                    c.key().generation(),
                    c.next(),
                    c.history());
        }
    }

    @Override
    public int write(Sql sql, List<Checkpoint> checkpoints, long[] expectedTokens, long token) {
        String statement =
                """
                UPDATE {p}checkpoint SET token = ?, next_sequence = ?, history = ?,
                  parked = ?, waiting_since = ?, stop_reason = ?
                WHERE device = ? AND generation = ? AND token = ?
                """;
        int written = 0;
        for (int i = 0; i < expectedTokens.length; i++) {
            Checkpoint c = checkpoints.get(i);
            written +=
                    sql.update(
                            statement,
                            token,
                            c.next(),
                            c.history(),
                            c.parked(),
                            c.waitingSince(),
                            c.stopReason(),
                            c.key().device(),
                            c.key().generation(),
                            expectedTokens[i]);
        }
        return written;
    }

    @Override
    public boolean isTransient(SQLException failure) {
        return TRANSIENT_CODES.contains(failure.getErrorCode());
    }

    /** JDBC cannot ask whether a transaction is open, but BEGIN fails inside one. */
    @Override
    public boolean restartIfRolledBack(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("BEGIN");
            return true;
        } catch (SQLException e) {
            if (e.getErrorCode() != SQLITE_ERROR) {
                throw e;
            }
            return false;
        }
    }
}
