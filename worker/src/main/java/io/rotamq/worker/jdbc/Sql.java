package io.rotamq.worker.jdbc;

import io.rotamq.worker.event.Printable;
import io.rotamq.worker.store.StoreException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs parameterised statements on one connection, with the table prefix in place of {@code {p}}.
 * Used by one thread at a time.
 */
final class Sql {
    /** PostgreSQL's SQLSTATE for a lock wait that timed out. */
    static final String LOCK_TIMEOUT = "55P03";

    /** SQLite's error code for the same. PostgreSQL's driver sets no error codes. */
    private static final int SQLITE_BUSY = 5;

    private final Connection connection;
    private final String prefix;
    private @Nullable SQLException lastFailure;

    interface RowMapper<R> {
        R map(ResultSet row) throws SQLException;
    }

    Sql(Connection connection, String prefix) {
        this.connection = connection;
        this.prefix = prefix;
    }

    Connection connection() {
        return connection;
    }

    @Nullable SQLException lastFailure() {
        return lastFailure;
    }

    /** Runs a statement as it is: without parameters or table prefix. */
    boolean execute(String statement) {
        try (Statement plain = connection.createStatement()) {
            return plain.execute(statement);
        } catch (SQLException e) {
            throw recordFailure(e);
        }
    }

    int update(String statement, @Nullable Object... parameters) {
        try (PreparedStatement prepared = prepare(statement)) {
            bind(prepared, parameters);
            prepared.execute();
            return prepared.getUpdateCount();
        } catch (SQLException e) {
            throw recordFailure(e);
        }
    }

    <R> List<R> query(String statement, RowMapper<R> mapper, Object... parameters) {
        // Closing the statement closes its result.
        try (PreparedStatement prepared = prepare(statement)) {
            bind(prepared, parameters);
            // With a default fetch size, PostgreSQL's driver names the statement even for a pooler.
            prepared.setFetchSize(0);
            ResultSet rows = prepared.executeQuery();
            List<R> result = new ArrayList<>();
            while (rows.next()) {
                result.add(mapper.map(rows));
            }
            return result;
        } catch (SQLException e) {
            throw recordFailure(e);
        }
    }

    private PreparedStatement prepare(String statement) throws SQLException {
        return connection.prepareStatement(statement.replace("{p}", prefix));
    }

    static void bind(PreparedStatement statement, @Nullable Object[] parameters)
            throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
    }

    void commit() {
        try {
            connection.commit();
        } catch (SQLException e) {
            throw recordFailure(e);
        }
    }

    StoreException recordFailure(SQLException e) {
        lastFailure = e;
        return failure(e);
    }

    static StoreException failure(SQLException e) {
        String cause =
                LOCK_TIMEOUT.equals(e.getSQLState()) || e.getErrorCode() == SQLITE_BUSY
                        ? "another transaction holds a lock: "
                        : "the database failed: ";
        return new StoreException(cause + Printable.of(e), e);
    }
}
