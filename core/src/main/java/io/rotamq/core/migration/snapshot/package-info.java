/**
 * The parts of migration that a session uses itself: its snapshot, and deduplication after it has
 * moved. Apart from {@code core.migration}, which depends on sessions.
 */
@Internal
@NullMarked
package io.rotamq.core.migration.snapshot;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
