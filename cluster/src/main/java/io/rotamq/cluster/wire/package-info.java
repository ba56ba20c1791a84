/** The link's binary encoding: frames, the handshake and heartbeats. */
@Internal
@NullMarked
package io.rotamq.cluster.wire;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
