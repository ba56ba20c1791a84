/** A bridge as a client of the remote broker. */
@Internal
@NullMarked
package io.rotamq.bridge.remote;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
