package io.rotamq.worker.jdbc;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.CheckpointStore;
import io.rotamq.worker.store.DeadLetter;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.store.StoreIdentity;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * A checkpoint store in the application's own database. Opening it creates its tables. Thread-safe.
 */
public final class JdbcStore implements CheckpointStore<JdbcTransaction>, AutoCloseable {
    private static final String CHECKPOINTS = "SELECT " + Schema.CHECKPOINT + " FROM {p}checkpoint";

    private final Dialect dialect;
    private final String prefix;
    private final Connections connections;

    /** Opens connections for {@link #of}. */
    public interface ConnectionSource {
        Connection open() throws SQLException;
    }

    /** Statements for {@link #transact}. */
    public interface Work {
        void run(JdbcTransaction transaction) throws SQLException;
    }

    private JdbcStore(
            ConnectionSource source, boolean reuse, Dialect dialect, JdbcOptions options) {
        this.dialect = dialect;
        prefix = options.tablePrefix();
        connections = new Connections(source, reuse, dialect, prefix);
    }

    private JdbcStore opened(Consumer<JdbcStore> preparation) {
        try {
            preparation.accept(this);
            return this;
        } catch (RuntimeException e) {
            connections.close();
            throw e;
        }
    }

    /**
     * A store that has not connected yet and may lack its tables. On PostgreSQL, it waits for no
     * lock for long, so that its caller can name the cause.
     *
     * @param url selects the dialect
     */
    public static JdbcStore of(String url, ConnectionSource source, JdbcOptions options) {
        Dialect dialect = dialect(url, options);
        return new JdbcStore(
                source,
                true,
                dialect instanceof PostgresDialect
                        ? new PostgresDialect(options.lease(), true)
                        : dialect,
                options);
    }

    /**
     * The default store: an embedded SQLite database, {@code rotamq-worker.db} in the working
     * directory.
     */
    public static JdbcStore open() {
        return open(Path.of("rotamq-worker.db"));
    }

    /** An embedded SQLite database. Processes on one machine can share the file. */
    public static JdbcStore open(Path file) {
        return open("jdbc:sqlite:" + file.toUri());
    }

    /** The database at a {@code jdbc:postgresql:} or {@code jdbc:sqlite:} URL. */
    public static JdbcStore open(String url) {
        return open(url, JdbcOptions.DEFAULT);
    }

    /** Like {@link #open(String)}, with another table prefix or lease time. */
    public static JdbcStore open(String url, JdbcOptions options) {
        return open(url, options, true);
    }

    /**
     * Opens the store of a pool that has run before, and creates no file or table.
     *
     * @throws StoreException if the database cannot be opened
     * @throws IllegalArgumentException if it has no tables with this prefix
     */
    public static JdbcStore openExisting(String url, JdbcOptions options) {
        return open(url, options, false);
    }

    private static JdbcStore open(String url, JdbcOptions options, boolean create) {
        Dialect dialect = dialect(url, options);
        try {
            DriverManager.getDriver(url);
        } catch (SQLException e) {
            String driver =
                    dialect instanceof SqliteDialect
                            ? "org.xerial:sqlite-jdbc"
                            : "org.postgresql:postgresql";
            throw new IllegalArgumentException(
                    "no JDBC driver accepts the URL: check it, and add the dependency " + driver,
                    e);
        }
        Properties properties = new Properties();
        if (!create && dialect instanceof SqliteDialect) {
            properties.setProperty("open_mode", SqliteDialect.OPEN_WITHOUT_CREATING);
        }
        return new JdbcStore(
                        () -> DriverManager.getConnection(url, properties), true, dialect, options)
                .opened(create ? JdbcStore::createSchema : JdbcStore::checkSchema);
    }

    /**
     * Borrows a connection from the application's pool for each transaction. One that leads to a
     * pooler such as PgBouncer is set to {@code prepareThreshold=0} for the rest of its life; one
     * that turns out to be read-only is aborted, so that the pool replaces it.
     */
    public static JdbcStore open(DataSource pool, JdbcOptions options) {
        String url;
        try (Connection connection = pool.getConnection()) {
            url = connection.getMetaData().getURL();
        } catch (SQLException e) {
            throw Sql.failure(e);
        }
        return new JdbcStore(pool::getConnection, false, dialect(url, options), options)
                .opened(JdbcStore::createSchema);
    }

    // Errors never quote the URL: it may hold a password.
    private static Dialect dialect(String url, JdbcOptions options) {
        if (url.startsWith("jdbc:postgresql:")) {
            return new PostgresDialect(options.lease(), false);
        }
        if (!url.startsWith("jdbc:sqlite:")) {
            throw new IllegalArgumentException(
                    "the database URL must start with jdbc:postgresql: or jdbc:sqlite:");
        }
        if (url.equals("jdbc:sqlite:") || url.contains(":memory:") || url.contains("mode=memory")) {
            throw new IllegalArgumentException(
                    "SQLite needs a file, which connections can share; or use MemoryStore");
        }
        return new SqliteDialect(options.lease());
    }

    /** Creates the store's tables if they are missing. */
    public void createSchema() {
        // SQLite fails, without waiting, when several processes initialise one file at once.
        for (int attempt = 1; ; attempt++) {
            try {
                inTransaction(sql -> {
                    dialect.createSchema(sql);
                    return true;
                });
                return;
            } catch (StoreException e) {
                if (attempt == 10 || !(dialect instanceof SqliteDialect)) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20L * attempt));
            }
        }
    }

    /** Throws IllegalArgumentException unless the store's tables exist. */
    public void checkSchema() {
        if (!inTransaction(dialect::hasSchema)) {
            throw new IllegalArgumentException(
                    "the database has no table "
                            + prefix
                            + "checkpoint: check its name, the schema and the table prefix");
        }
    }

    /**
     * Runs one statement in its own transaction, for example to create the application's tables.
     */
    public void execute(String statement) {
        inTransaction(sql -> sql.execute(statement));
    }

    /**
     * Runs a transaction that touches no checkpoint, and commits it as durably as one that does.
     */
    public void transact(Work work) {
        inTransaction(sql -> {
            JdbcTransaction transaction = new JdbcTransaction(sql.connection(), dialect, 0);
            try {
                work.run(transaction);
                transaction.flush();
                return true;
            } catch (SQLException e) {
                throw sql.recordFailure(e);
            } finally {
                transaction.end();
            }
        });
    }

    @Override
    public Optional<StoreIdentity> identity() {
        StringBuilder url = new StringBuilder();
        transact(transaction -> url.append(transaction.connection().getMetaData().getURL()));
        return Optional.of(identity(url.toString()));
    }

    /** Like {@link #identity()}, where the driver has another URL than the user has given. */
    public StoreIdentity identity(String url) {
        return DatabaseId.of(this, url);
    }

    /** Ends the transactions that have outlasted their lease without the database noticing. */
    public void endExpiredLeases() {
        inTransaction(dialect::endExpiredLeases);
    }

    @Override
    public Lease<JdbcTransaction> acquire(List<DeviceKey> keys) {
        return acquire(keys, List.of());
    }

    /**
     * Like {@link #acquire(List)}, and reads further checkpoints in the same statement.
     *
     * @param read other keys, which the lease neither locks nor creates
     */
    public Lease<JdbcTransaction> acquire(List<DeviceKey> keys, List<DeviceKey> read) {
        Sql sql = connections.borrow();
        try {
            return new JdbcLease(connections, dialect, sql, keys, read);
        } catch (RuntimeException e) {
            connections.release(sql);
            throw e;
        }
    }

    @Override
    public boolean reachesOtherRows() {
        return true;
    }

    @Override
    public boolean rollsBackEffects() {
        return true;
    }

    @Override
    public List<DeviceKey> due(long cutoff, int limit) {
        String query =
                """
                SELECT device, generation FROM {p}checkpoint c
                WHERE parked > 0 AND stop_reason IS NULL AND (waiting_since <= ? OR EXISTS (
                  SELECT 1 FROM {p}parked p WHERE p.device = c.device
                    AND p.generation = c.generation AND p.sequence = c.next_sequence))
                ORDER BY waiting_since LIMIT ?
                """;
        return select(query, Schema::key, cutoff, limit);
    }

    @Override
    public Optional<Checkpoint> checkpoint(DeviceKey key) {
        String query = CHECKPOINTS + " WHERE device = ? AND generation = ?";
        return select(query, Schema::checkpoint, key.device(), key.generation()).stream().findAny();
    }

    /** The checkpoints of a device's generations, in ascending order. */
    public List<Checkpoint> checkpoints(String device) {
        return select(
                CHECKPOINTS + " WHERE device = ? ORDER BY generation", Schema::checkpoint, device);
    }

    /** The checkpoints of a device's generations from {@code first} to {@code last}. */
    public List<Checkpoint> checkpoints(String device, long first, long last) {
        String query = CHECKPOINTS + " WHERE device = ? AND generation BETWEEN ? AND ?";
        return select(query, Schema::checkpoint, device, first, last);
    }

    /**
     * Of the checkpoints of a generation, the one that has come furthest without passing a sequence
     * number. It reads the whole table.
     */
    public Optional<Checkpoint> furthest(long generation, long sequence) {
        String query =
                CHECKPOINTS
                        + " WHERE generation = ? AND next_sequence BETWEEN 0 AND ?"
                        + " ORDER BY next_sequence DESC LIMIT 1";
        return select(query, Schema::checkpoint, generation, sequence).stream().findAny();
    }

    @Override
    public List<Checkpoint> stopped(int limit) {
        return select(
                CHECKPOINTS + " WHERE stop_reason IS NOT NULL LIMIT ?", Schema::checkpoint, limit);
    }

    @Override
    public List<DeadLetter> deadLetters(int limit) {
        return select(
                "SELECT * FROM {p}dead_letter ORDER BY id LIMIT ?",
                row ->
                        new DeadLetter(
                                row.getLong("id"), row.getString("reason"), Schema.message(row)),
                limit);
    }

    @Override
    public void deleteDeadLetter(long id) {
        inTransaction(sql -> sql.update("DELETE FROM {p}dead_letter WHERE id = ?", id));
    }

    private <R> List<R> select(String query, Sql.RowMapper<R> mapper, Object... parameters) {
        return inTransaction(sql -> sql.query(query, mapper, parameters));
    }

    private <R> R inTransaction(Function<Sql, R> work) {
        Sql sql = connections.borrow();
        try {
            R result = work.apply(sql);
            dialect.commit(sql);
            return result;
        } finally {
            connections.release(sql);
        }
    }

    @Override
    public void close() {
        connections.close();
    }
}
