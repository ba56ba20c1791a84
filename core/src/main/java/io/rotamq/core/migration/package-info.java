/**
 * Which node owns a session, and how a session moves between nodes; start at {@link
 * io.rotamq.core.migration.SessionMigration}.
 */
@NullMarked
package io.rotamq.core.migration;

import org.jspecify.annotations.NullMarked;
