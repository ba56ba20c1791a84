/** The table of {@code rotamq work --database}. */
@Internal
@NullMarked
package io.rotamq.bench.table.database;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
