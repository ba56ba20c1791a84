package io.rotamq.worker.jdbc;

import io.rotamq.worker.event.Printable;
import java.time.Duration;

/**
 * Settings of a {@link JdbcStore}.
 *
 * @param tablePrefix starts the name of each table; every pool in a database needs its own
 * @param lease how long PostgreSQL lets a silent transaction keep its devices; on SQLite, the lock
 *     timeout
 */
public record JdbcOptions(String tablePrefix, Duration lease) {
    public static final JdbcOptions DEFAULT = new JdbcOptions("rotamq_", Duration.ofSeconds(30));

    public JdbcOptions {
        if (!tablePrefix.matches("[a-z][a-z0-9_]{0,39}")) {
            throw new IllegalArgumentException(
                    "a table prefix is a lower-case letter and up to 39 of a-z, 0-9 and _, not '"
                            + Printable.of(tablePrefix)
                            + "'");
        }
        if (lease.compareTo(Duration.ofDays(1)) > 0 || lease.toMillis() < 1) {
            throw new IllegalArgumentException("a lease lasts 1 ms to 1 day, not " + lease);
        }
    }

    public JdbcOptions withTablePrefix(String tablePrefix) {
        return new JdbcOptions(tablePrefix, lease);
    }

    public JdbcOptions withLease(Duration lease) {
        return new JdbcOptions(tablePrefix, lease);
    }
}
