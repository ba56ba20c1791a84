/**
 * The unread and unsent bytes of connections: the bounds and pools of their memory, and their
 * progress.
 */
@Internal
@NullMarked
package io.rotamq.server.net.buffer;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
