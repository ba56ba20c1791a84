package io.rotamq.worker.jdbc;

import io.rotamq.worker.store.Transaction;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The database transaction that also advances the checkpoint. Valid only during the effect's call.
 */
public final class JdbcTransaction implements Transaction {
    private final Connection connection;
    private final Dialect dialect;
    private final long fencingToken;
    private final List<@Nullable Object[]> batch = new ArrayList<>();
    private String batchSql = "";
    private @Nullable SQLException failure;
    private volatile boolean ended;

    /** An effect has used the connection, whose errors this class does not see. */
    private boolean connectionUsed;

    private long lastUse = System.nanoTime();
    private boolean expired;

    JdbcTransaction(Connection connection, Dialect dialect, long fencingToken) {
        this.dialect = dialect;
        this.connection = connection;
        this.fencingToken = fencingToken;
    }

    /** Runs one statement with a parameter for each {@code ?}, and returns the update count. */
    public int update(String sql, @Nullable Object... parameters) throws SQLException {
        flush();
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            Sql.bind(statement, parameters);
            return statement.executeUpdate();
        } catch (SQLException e) {
            if (dialect.restartIfRolledBack(connection)) {
                failure = e;
            }
            throw e;
        } finally {
            lastUse = System.nanoTime();
        }
    }

    /**
     * Like {@link #update}, but consecutive calls with the same SQL, across records, are sent as
     * one JDBC batch before the next other statement. The parameters must not be modified
     * afterwards.
     */
    public void batch(String sql, @Nullable Object... parameters) throws SQLException {
        checkActive();
        if (!sql.equals(batchSql)) {
            flush();
            batchSql = sql;
        }
        batch.add(parameters.clone());
    }

    /**
     * Sends the batch. A failure is final: it may belong to an earlier record than the caller's.
     */
    void flush() throws SQLException {
        checkActive();
        checkIntact();
        if (batch.isEmpty()) {
            return;
        }
        try (PreparedStatement statement = connection.prepareStatement(batchSql)) {
            for (@Nullable Object[] parameters : batch) {
                Sql.bind(statement, parameters);
                statement.addBatch();
            }
            statement.executeBatch();
            batch.clear();
        } catch (SQLException e) {
            failure = e;
            throw e;
        } finally {
            lastUse = System.nanoTime();
        }
    }

    /**
     * The connection. It ignores {@code close} and refuses to end the transaction; savepoints work.
     */
    public Connection connection() {
        return (Connection)
                Proxy.newProxyInstance(
                        JdbcTransaction.class.getClassLoader(),
                        new Class<?>[] {Connection.class},
                        (proxy, method, arguments) -> invoke(method, arguments));
    }

    private @Nullable Object invoke(Method method, Object @Nullable [] arguments) throws Throwable {
        String name = method.getName();
        if (name.equals("close")) {
            return null;
        }
        flush();
        connectionUsed = true;
        boolean endsTransaction =
                arguments == null
                        ? name.equals("commit") || name.equals("rollback")
                        : name.equals("setAutoCommit") && (boolean) arguments[0];
        if (endsTransaction) {
            throw new IllegalStateException(
                    "an effect must not call " + name + ": the gate ends the transaction");
        }
        try {
            return method.invoke(connection, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    @Override
    public long fencingToken() {
        return fencingToken;
    }

    /** Throws if earlier writes were lost, even though an effect caught that error. */
    void checkIntact() throws SQLException {
        noteUse();
        if (failure == null && connectionUsed && dialect.restartIfRolledBack(connection)) {
            failure = new SQLException("the transaction was rolled back during an effect");
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Whether the holder, and not the database, has been silent for longer than the lease. */
    boolean hasExpired() {
        if (connectionUsed) {
            noteUse(); // The statement that failed may have been the effect's own.
        }
        return expired;
    }

    private void noteUse() {
        long now = System.nanoTime();
        expired |= now - lastUse >= dialect.leaseNanos();
        lastUse = now;
    }

    void end() {
        ended = true;
    }

    private void checkActive() {
        if (ended) {
            throw new IllegalStateException("the transaction has ended");
        }
    }
}
