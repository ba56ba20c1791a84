/**
 * Sends a new dead letter to its topic, or to the default stream. {@code core.stream.deadletter}
 * reads the stored ones.
 */
@Internal
@NullMarked
package io.rotamq.core.deadletter;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
