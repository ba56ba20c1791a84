/**
 * The parts of migration that a session uses itself: its snapshot, and deduplication after it has
 * moved. Apart from {@code core.migration}, which depends on sessions.
 */
@NullMarked
package io.rotamq.core.migration.snapshot;

import org.jspecify.annotations.NullMarked;
