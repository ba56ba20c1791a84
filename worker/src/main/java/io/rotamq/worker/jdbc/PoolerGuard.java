package io.rotamq.worker.jdbc;

import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Turns off the driver's named statements on connections that lead to a pooler such as PgBouncer.
 * Every client names its statements S_1, S_2 and so on, and a pooler shares server sessions between
 * clients, so one client's COMMIT can run another's ROLLBACK without an error. Direct connections
 * keep their named statements, which save planning. Thread-safe.
 */
final class PoolerGuard {
    private static final System.Logger LOG = System.getLogger(JdbcStore.class.getName());

    /** Reached by reflection: the application supplies the driver, perhaps in its own loader. */
    private static final String DRIVER_CONNECTION = "org.postgresql.PGConnection";

    /** The driver's own connections, which a {@code DataSource} lends again in new wrappers. */
    private final Set<Object> checked =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final AtomicBoolean reported = new AtomicBoolean();

    /** Takes a connection in auto-commit mode. Only its first use costs a round trip. */
    void check(Connection connection) throws SQLException {
        try {
            Class<?> type = driverType(connection);
            if (!connection.isWrapperFor(type)) {
                reportUnknownDriver();
                return;
            }
            Object driver = connection.unwrap(type);
            if (!checked.contains(driver)) {
                disableIfPooled(connection, type, driver);
                checked.add(driver);
            }
        } catch (ReflectiveOperationException _) {
            reportUnknownDriver();
        }
    }

    static Class<?> driverType(Connection connection) throws ClassNotFoundException {
        try {
            return Class.forName(DRIVER_CONNECTION);
        } catch (ClassNotFoundException _) {
            return Class.forName(DRIVER_CONNECTION, false, connection.getClass().getClassLoader());
        }
    }

    private void disableIfPooled(Connection connection, Class<?> type, Object driver)
            throws SQLException, ReflectiveOperationException {
        if ((int) type.getMethod("getPrepareThreshold").invoke(driver) == 0) {
            return;
        }
        try (Statement statement = connection.createStatement()) {
            // A pooler handles cancel requests itself, so it announces a process id of its own.
            if ((int) type.getMethod("getBackendPID").invoke(driver) == backendPid(statement)) {
                return;
            }
            type.getMethod("setPrepareThreshold", int.class).invoke(driver, 0);
            // Makes the driver forget the names from the application's use of this connection.
            statement.execute("DEALLOCATE ALL");
        }
        reportOnce(
                Level.INFO, "PostgreSQL is behind a connection pooler: using prepareThreshold=0");
    }

    private static int backendPid(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
            row.next();
            return row.getInt(1);
        }
    }

    private void reportUnknownDriver() {
        reportOnce(
                Level.WARNING,
                "The connections do not unwrap to "
                        + DRIVER_CONNECTION
                        + ". Behind a pooler such as PgBouncer, set prepareThreshold=0 yourself, or"
                        + " commits can be lost");
    }

    private void reportOnce(Level level, String message) {
        if (!reported.getAndSet(true)) {
            LOG.log(level, message);
        }
    }
}
