/**
 * Which node owns a session, and how a session moves between nodes; start at {@link
 * io.rotamq.core.cluster.migration.SessionMigration}.
 */
@NullMarked
package io.rotamq.core.cluster.migration;

import org.jspecify.annotations.NullMarked;
