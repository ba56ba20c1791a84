/** Notices that the disk of the data directory is slow or frozen, and reports it. */
@Internal
@NullMarked
package io.rotamq.server.disk;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
