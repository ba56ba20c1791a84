package io.rotamq.worker.jdbc;

import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Lends connections, one per transaction. Keeps idle ones unless the source is a pool. Thread-safe.
 */
final class Connections implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(JdbcStore.class.getName());

    private final Deque<Sql> idle = new ConcurrentLinkedDeque<>();
    private final JdbcStore.ConnectionSource source;
    private final boolean reuse;
    private final Dialect dialect;
    private final String prefix;
    private volatile boolean closed;

    Connections(JdbcStore.ConnectionSource source, boolean reuse, Dialect dialect, String prefix) {
        this.source = source;
        this.reuse = reuse;
        this.dialect = dialect;
        this.prefix = prefix;
    }

    Sql borrow() {
        if (closed) {
            throw new IllegalStateException("the store is closed");
        }
        Sql sql = idle.pollFirst();
        try {
            return sql != null ? sql : configured(new Sql(source.open(), prefix));
        } catch (SQLException e) {
            throw Sql.failure(e);
        }
    }

    private Sql configured(Sql sql) throws SQLException {
        try {
            sql.connection().setAutoCommit(true);
            dialect.configure(sql);
            sql.connection().setAutoCommit(false);
            return sql;
        } catch (SQLException | RuntimeException e) {
            discard(sql);
            throw e;
        }
    }

    /** Takes a connection back and rolls back whatever is uncommitted. */
    void release(Sql sql) {
        SQLException failure = sql.lastFailure();
        if (failure != null && dialect.needsReconnect(failure)) {
            abort(sql);
            discardIdle();
            return;
        }
        try {
            sql.connection().rollback();
        } catch (SQLException _) {
            // After a database restart the idle connections are broken too.
            discard(sql);
            discardIdle();
            return;
        }
        if (reuse) {
            idle.addFirst(sql);
        } else {
            discard(sql);
        }
        if (closed) {
            discardIdle();
        }
    }

    private void discardIdle() {
        for (Sql sql = idle.poll(); sql != null; sql = idle.poll()) {
            discard(sql);
        }
    }

    /** Closing alone would return the connection to the application's pool. */
    private static void abort(Sql sql) {
        try {
            sql.connection().abort(Runnable::run);
            // Fails, and the error makes the pool evict the connection instead of lending it again.
            sql.connection().rollback();
        } catch (SQLException e) {
            LOG.log(Level.DEBUG, "Aborted a connection", e);
        }
        discard(sql);
    }

    private static void discard(Sql sql) {
        try {
            sql.connection().close();
        } catch (SQLException e) {
            LOG.log(Level.DEBUG, "Closing a connection failed", e);
        }
    }

    @Override
    public void close() {
        closed = true;
        discardIdle();
    }
}
