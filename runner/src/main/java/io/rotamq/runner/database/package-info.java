/** The output of {@code rotamq work} that runs an SQL statement for each job. */
@Internal
@NullMarked
package io.rotamq.runner.database;

import io.rotamq.worker.annotation.Internal;
import org.jspecify.annotations.NullMarked;
