/** The output of {@code rotamq work} that runs an SQL statement for each job. */
@NullMarked
package io.rotamq.runner.database;

import org.jspecify.annotations.NullMarked;
