/**
 * Which node owns a session, and how a session moves between nodes; start at {@link
 * io.rotamq.core.migration.SessionMigration}.
 */
@Internal
@NullMarked
package io.rotamq.core.migration;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
