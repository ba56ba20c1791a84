/**
 * Backups of a cluster: all nodes pause their stores at one moment, and one collects the copies.
 */
@Internal
@NullMarked
package io.rotamq.server.backup;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
