/** The bounds and pools of the memory that connections use for unread and unsent bytes. */
@Internal
@NullMarked
package io.rotamq.server.net.buffer;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
