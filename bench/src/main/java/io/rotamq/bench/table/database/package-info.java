/** The table of {@code rotamq work --database}. */
@NullMarked
package io.rotamq.bench.table.database;

import org.jspecify.annotations.NullMarked;
