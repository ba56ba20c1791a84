/** {@code rotamq work --database} against real brokers, PostgreSQL, PgBouncer and SQLite. */
@NullMarked
package io.rotamq.outputs;

import org.jspecify.annotations.NullMarked;
