/** {@code rotamq work --database} against real brokers, PostgreSQL, PgBouncer and SQLite. */
@NullMarked
package io.rotamq.workers.database;

import org.jspecify.annotations.NullMarked;
