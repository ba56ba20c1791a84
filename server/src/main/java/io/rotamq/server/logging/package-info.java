/** Sets up the process's log: format, level and destination. */
@Internal
@NullMarked
package io.rotamq.server.logging;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
