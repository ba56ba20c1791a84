package io.rotamq.worker.jdbc;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.store.Checkpoint;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** What differs between the supported databases. */
interface Dialect {
    /** Prepares a connection that is in auto-commit mode. */
    void configure(Sql sql) throws SQLException;

    void createSchema(Sql sql);

    boolean hasSchema(Sql sql);

    /**
     * Starts a transaction that locks the devices' rows, creating those that are missing.
     *
     * @param read further rows, which are returned without a lock if they exist
     */
    List<Schema.Locked> lock(Sql sql, List<DeviceKey> keys, List<DeviceKey> read);

    /** Inserts or replaces rows that are not locked. */
    void store(Sql sql, List<Checkpoint> checkpoints);

    /** Writes each checkpoint whose row still has its expected token; returns how many did. */
    int write(Sql sql, List<Checkpoint> checkpoints, long[] expectedTokens, long token);

    /** Returns only when the transaction would survive a crash of the database. */
    default void commit(Sql sql) {
        sql.commit();
    }

    /** Whether the error shows that this session cannot write, although a new one might. */
    default boolean needsReconnect(SQLException failure) {
        return false;
    }

    /** Whether the error comes from an outage or contention, so that a retry can succeed. */
    boolean isTransient(SQLException failure);

    /**
     * Whether the database has ended the transaction by itself and would commit further statements
     * one by one. If so, this begins another, for the caller to roll back.
     */
    default boolean restartIfRolledBack(Connection connection) throws SQLException {
        return false;
    }

    /** How long a transaction may be silent before the database ends it. */
    default long leaseNanos() {
        return Long.MAX_VALUE;
    }

    /** Ends the sessions whose lease the database cannot end by itself; returns how many. */
    default int endExpiredLeases(Sql sql) {
        return 0;
    }

    /** Ends another thread's transaction; false if its locks are not per device. */
    default boolean abort(Connection connection) {
        return false;
    }
}
