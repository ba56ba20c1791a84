/** Starts and stops a broker's streams, and connects them to slots and to the cold tier. */
@Internal
@NullMarked
package io.rotamq.server.stream.lifecycle;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
