/** A bridge as a client of its own node, whose persistent session is its queue. */
@Internal
@NullMarked
package io.rotamq.bridge.local;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
