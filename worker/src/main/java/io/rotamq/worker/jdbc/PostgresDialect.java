package io.rotamq.worker.jdbc;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.store.Checkpoint;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * PostgreSQL: a lease is a row lock, which the server ends when its holder stays silent. Arrays
 * keep a batch of any size to two statements. Locks and settings last for one transaction only, so
 * that a pooler may give each transaction another session.
 */
final class PostgresDialect implements Dialect {
    private static final System.Logger LOG = System.getLogger(JdbcStore.class.getName());
    private static final String READ_ONLY = "25006";

    /**
     * Connection, rollback, resources, shutdown, I/O, lock timeout, idle timeout, read-only
     * standby.
     */
    private static final List<String> TRANSIENT_STATES =
            List.of("08", "40", "53", "57P", "58", Sql.LOCK_TIMEOUT, "25P03", READ_ONLY);

    // The lateral join locks in array order, which all workers share, so they cannot deadlock.
    // The token is drawn after the lock, from a sequence, which a rollback does not take back.
    private static final String LOCK =
            """
            SELECT c.*, nextval('{p}token'),
              (SELECT set_config('idle_in_transaction_session_timeout', ?, true))
            FROM unnest(?::text[], ?::bigint[]) AS k(d, g),
              LATERAL (SELECT %s FROM {p}checkpoint
                WHERE device = k.d AND generation = k.g FOR NO KEY UPDATE) AS c
            """
                    .formatted(Schema.CHECKPOINT);

    // Devices that share a transaction must not wait behind one that a slow effect holds elsewhere.
    // The condition has no column, so it is evaluated before the first lock.
    private static final String LOCK_SEVERAL =
            LOCK + "WHERE (SELECT set_config('lock_timeout', '2s', true)) IS NOT NULL";

    // The limit keeps the plan to one lookup for each key.
    private static final String AND_READ =
            """

            UNION ALL SELECT c.*, 0, NULL FROM unnest(?::text[], ?::bigint[]) AS k(d, g),
              LATERAL (SELECT %s FROM {p}checkpoint
                WHERE device = k.d AND generation = k.g LIMIT 1) AS c
            """
                    .formatted(Schema.CHECKPOINT);

    private static final String STORE =
            Schema.INSERT
                    + "SELECT * FROM unnest(?::text[], ?::bigint[], ?::bigint[], ?::bytea[])"
                    + Schema.OR_REPLACE;

    private static final String CREATE =
            """
            INSERT INTO {p}checkpoint (device, generation)
            SELECT * FROM unnest(?::text[], ?::bigint[])
            WHERE (SELECT set_config('idle_in_transaction_session_timeout', ?, true)) IS NOT NULL
            ON CONFLICT DO NOTHING
            """;

    private static final String WRITE =
            """
            UPDATE {p}checkpoint SET token = ?, next_sequence = v.n, history = v.h,
              parked = v.p, waiting_since = v.w, stop_reason = v.s
            FROM unnest(?::text[], ?::bigint[], ?::bigint[], ?::bytea[], ?::int[], ?::bigint[],
              ?::text[], ?::bigint[]) AS v(d, g, n, h, p, w, s, t)
            WHERE device = v.d AND generation = v.g AND token = v.t
            """;

    // The broker is acknowledged after the commit, so the commit must wait for the disk. Every
    // other level does, and is kept. Sent together, the two statements take one round trip.
    private static final String COMMIT =
            """
            SELECT set_config('synchronous_commit', 'on', true)
            WHERE current_setting('synchronous_commit') = 'off';
            COMMIT\
            """;

    // A client that stops amid a JDBC batch has not ended its request, so its session is not idle,
    // and idle_in_transaction_session_timeout never fires. A role sees only its own sessions'
    // state.
    private static final String END_EXPIRED =
            """
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity a
            WHERE usename = session_user AND datname = current_database()
              AND state = 'active' AND wait_event = 'ClientRead'
              AND state_change < clock_timestamp() - ?::int * interval '1 ms'
              AND EXISTS (SELECT FROM pg_locks l WHERE l.pid = a.pid
                AND l.relation = '{p}checkpoint'::regclass AND l.mode = 'RowShareLock')
            """;

    private final PoolerGuard poolerGuard = new PoolerGuard();
    private final int leaseMillis;
    private final boolean limitsEveryWait;

    PostgresDialect(Duration lease, boolean limitsEveryWait) {
        this.limitsEveryWait = limitsEveryWait;
        leaseMillis = (int) lease.toMillis();
    }

    @Override
    public void configure(Sql sql) throws SQLException {
        if (sql.connection().getNetworkTimeout() == 0) {
            // Detects a server that vanished, yet outlasts the wait for a frozen worker's lease.
            sql.connection().setNetworkTimeout(Runnable::run, leaseMillis + 60_000);
        }
        poolerGuard.check(sql.connection());
    }

    @Override
    public void createSchema(Sql sql) {
        // Even with IF NOT EXISTS, DDL needs privileges and blocks running workers.

        sql.update("SELECT pg_advisory_xact_lock(hashtext('{p}checkpoint'))");
        if (!hasSchema(sql)) {
            Schema.create(sql, "TEXT COLLATE \"C\"", "BYTEA", "BIGSERIAL PRIMARY KEY");
            // Free space in each page lets checkpoint updates skip the indexes.
            sql.update("ALTER TABLE {p}checkpoint SET (fillfactor = 50)");
            // Truncated while empty, the table would get sequential scans planned for the next
            // burst.
            sql.update("ALTER TABLE {p}parked SET (vacuum_truncate = false)");
            sql.update("CREATE SEQUENCE IF NOT EXISTS {p}token");
        }
        if (sql.query("SHOW fsync", row -> row.getString(1)).contains("off")) {
            LOG.log(
                    Level.WARNING,
                    "PostgreSQL runs with fsync=off: a power failure can lose acknowledged"
                            + " records");
        }
    }

    @Override
    public boolean hasSchema(Sql sql) {
        String exists =
                "SELECT 1 FROM pg_class WHERE relname = '{p}token' AND pg_table_is_visible(oid)";
        return !sql.query(exists, row -> true).isEmpty();
    }

    @Override
    public List<Schema.Locked> lock(Sql sql, List<DeviceKey> keys, List<DeviceKey> read) {
        String[] devices = devices(keys);
        long[] generations = generations(keys);
        String timeout = Integer.toString(leaseMillis);
        String lock = limitsEveryWait || keys.size() > 1 ? LOCK_SEVERAL : LOCK;
        Object[] parameters = {timeout, devices, generations};
        if (!read.isEmpty()) {
            lock += AND_READ;
            parameters =
                    new Object[] {timeout, devices, generations, devices(read), generations(read)};
        }
        List<Schema.Locked> rows = sql.query(lock, Schema::locked, parameters);
        if (rows.stream().filter(Schema.Locked::isOwned).count() == keys.size()) {
            return rows;
        }
        // New rows get their own transaction: inserting them now would break the lock order.
        sql.commit();
        sql.update(CREATE, devices, generations, timeout);
        sql.commit();
        return sql.query(lock, Schema::locked, parameters);
    }

    private static String[] devices(List<DeviceKey> keys) {
        return keys.stream().map(DeviceKey::device).toArray(String[]::new);
    }

    private static long[] generations(List<DeviceKey> keys) {
        return keys.stream().mapToLong(DeviceKey::generation).toArray();
    }

    @Override
    public void store(Sql sql, List<Checkpoint> checkpoints) {
        List<DeviceKey> keys = checkpoints.stream().map(Checkpoint::key).toList();
        sql.update(
                STORE,
                devices(keys),
                generations(keys),
                checkpoints.stream().mapToLong(Checkpoint::next).toArray(),
                checkpoints.stream().map(Checkpoint::history).toArray(byte[][]::new));
    }

    @Override
    public int write(Sql sql, List<Checkpoint> checkpoints, long[] expectedTokens, long token) {
        return sql.update(
                WRITE,
                token,
                checkpoints.stream().map(c -> c.key().device()).toArray(String[]::new),
                checkpoints.stream().mapToLong(c -> c.key().generation()).toArray(),
                checkpoints.stream().mapToLong(Checkpoint::next).toArray(),
                checkpoints.stream().map(Checkpoint::history).toArray(byte[][]::new),
                checkpoints.stream().mapToInt(Checkpoint::parked).toArray(),
                checkpoints.stream().mapToLong(Checkpoint::waitingSince).toArray(),
                checkpoints.stream().map(Checkpoint::stopReason).toArray(String[]::new),
                expectedTokens);
    }

    @Override
    public void commit(Sql sql) {
        sql.update(COMMIT);
        sql.commit(); // sends nothing, but a connection pool tracks the transaction by this call
    }

    /** A session stays on its standby after the address has moved on to the primary. */
    @Override
    public boolean needsReconnect(SQLException failure) {
        return READ_ONLY.equals(failure.getSQLState());
    }

    @Override
    public boolean isTransient(SQLException failure) {
        String state = failure.getSQLState();
        return state != null && TRANSIENT_STATES.stream().anyMatch(state::startsWith);
    }

    @Override
    public long leaseNanos() {
        return TimeUnit.MILLISECONDS.toNanos(leaseMillis);
    }

    @Override
    public int endExpiredLeases(Sql sql) {
        return sql.query(END_EXPIRED, row -> true, leaseMillis).size();
    }

    @Override
    public boolean abort(Connection connection) {
        try {
            // The server notices a closed connection only between statements.
            Class<?> driver = PoolerGuard.driverType(connection);
            driver.getMethod("cancelQuery").invoke(connection.unwrap(driver));
        } catch (NoSuchMethodException e) {
            LOG.log(Level.WARNING, "This version of the driver cannot cancel a statement", e);
        } catch (ReflectiveOperationException | SQLException e) {
            LOG.log(Level.DEBUG, "Cancelling a statement failed", e);
        }
        try {
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            LOG.log(Level.DEBUG, "Aborting a connection failed", e);
        }
        return true;
    }
}
