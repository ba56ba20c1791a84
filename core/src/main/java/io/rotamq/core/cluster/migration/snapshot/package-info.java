/**
 * The parts of migration that a session uses itself: its snapshot, and deduplication after it has
 * moved. Apart from {@code core.cluster.migration}, which depends on sessions.
 */
@NullMarked
package io.rotamq.core.cluster.migration.snapshot;

import org.jspecify.annotations.NullMarked;
