package io.rotamq.worker.jdbc;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.StoreException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One database transaction that holds its devices' checkpoint rows. Used by one thread. */
final class JdbcLease implements Lease<JdbcTransaction> {
    private static final String PARKED = " FROM {p}parked WHERE device = ? AND generation = ?";
    private static final int MAX_CAUSES = 16;

    private final Connections connections;
    private final Dialect dialect;
    private final Sql sql;
    private final Map<DeviceKey, Schema.Locked> rows = new HashMap<>();
    private final Set<DeviceKey> unlocked;
    private final JdbcTransaction transaction;

    JdbcLease(
            Connections connections,
            Dialect dialect,
            Sql sql,
            List<DeviceKey> keys,
            List<DeviceKey> read) {
        this.connections = connections;
        this.dialect = dialect;
        this.sql = sql;
        unlocked = Set.copyOf(read);
        long token = 0;
        read.forEach(key -> rows.put(key, new Schema.Locked(Checkpoint.initial(key), 0, 0)));
        for (Schema.Locked row : dialect.lock(sql, keys, read)) {
            rows.put(row.checkpoint().key(), row);
            token = Math.max(token, row.newToken());
        }
        transaction = new JdbcTransaction(sql.connection(), dialect, token);
    }

    @Override
    public JdbcTransaction transaction() {
        return transaction;
    }

    @Override
    public Checkpoint checkpoint(DeviceKey key) {
        return row(key).checkpoint();
    }

    private Schema.Locked row(DeviceKey key) {
        Schema.Locked row = rows.get(key);
        if (row == null) {
            throw new StoreException("the lease does not hold " + key, null);
        }
        return row;
    }

    @Override
    public boolean reachesOtherRows() {
        return true;
    }

    @Override
    public @Nullable Checkpoint ceiling(DeviceKey key) {
        List<Checkpoint> found =
                sql.query(
                        "SELECT "
                                + Schema.CHECKPOINT
                                + " FROM {p}checkpoint WHERE device = ? AND generation >= ?"
                                + " AND next_sequence >= 0 ORDER BY generation LIMIT 1",
                        Schema::checkpoint,
                        key.device(),
                        key.generation());
        return found.isEmpty() ? null : found.getFirst();
    }

    @Override
    public List<Event> parked(DeviceKey key, long from, long to) {
        return sql.query(
                "SELECT sequence, topic, payload, properties"
                        + PARKED
                        + " AND sequence >= ? AND sequence < ? ORDER BY sequence",
                row -> new Event(key, row.getLong(1), Schema.message(row)),
                key.device(),
                key.generation(),
                from,
                to);
    }

    @Override
    public long firstParked(DeviceKey key) {
        return sql.query(
                        "SELECT min(sequence)" + PARKED,
                        row -> row.getLong(1),
                        key.device(),
                        key.generation())
                .getFirst();
    }

    @Override
    public void park(Event event) {
        Message message = event.message();
        update(
                "INSERT INTO {p}parked VALUES (?, ?, ?, ?, ?, ?)",
                event.device(),
                event.generation(),
                event.sequence(),
                message.topic(),
                message.payload(),
                Schema.properties(message));
    }

    @Override
    public int unparkBelow(DeviceKey key, long sequence) {
        // The lower bound skips the index entries of rows deleted earlier.
        return update(
                "DELETE" + PARKED + " AND sequence >= ? AND sequence < ?",
                key.device(),
                key.generation(),
                checkpoint(key).next(),
                sequence);
    }

    @Override
    public void deadLetter(Message message, String reason) {
        update(
                "INSERT INTO {p}dead_letter (reason, topic, payload, properties) VALUES (?, ?, ?,"
                        + " ?)",
                reason,
                message.topic(),
                message.payload(),
                Schema.properties(message));
    }

    @Override
    public void commit(List<Checkpoint> checkpoints) {
        try {
            transaction.flush();
        } catch (SQLException e) {
            throw Sql.failure(e);
        }
        List<Checkpoint> owned = new ArrayList<>(checkpoints.size());
        List<Checkpoint> others = new ArrayList<>();
        for (Checkpoint each : checkpoints) {
            boolean locked = rows.containsKey(each.key()) && !unlocked.contains(each.key());
            (locked ? owned : others).add(each);
        }
        if (!others.isEmpty()) {
            dialect.store(sql, others);
        }
        long[] expected = owned.stream().mapToLong(c -> row(c.key()).storedToken()).toArray();
        if (expected.length > 0
                && dialect.write(sql, owned, expected, transaction.fencingToken())
                        != expected.length) {
            throw new StoreException("fenced: another worker has taken over a device", null);
        }
        dialect.commit(sql);
    }

    @Override
    public boolean isTransient(Exception failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof SQLException error && dialect.isTransient(error)) {
                return true;
            }
            cause = cause.getCause();
        }
        try {
            boolean fenced = failure instanceof StoreException && failure.getCause() == null;
            return fenced || sql.connection().isClosed();
        } catch (SQLException _) {
            return true;
        }
    }

    @Override
    public boolean hasExpired() {
        return transaction.hasExpired();
    }

    @Override
    public boolean abort() {
        return dialect.abort(sql.connection());
    }

    @Override
    public void close() {
        transaction.end();
        connections.release(sql);
    }

    private int update(String statement, Object... parameters) {
        try {
            transaction.checkIntact();
        } catch (SQLException e) {
            throw Sql.failure(e);
        }
        return sql.update(statement, parameters);
    }
}
