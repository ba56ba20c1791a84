/**
 * One direction of a bridge: order, windows, retries and loops. It has no threads, clocks or I/O.
 */
@Internal
@NullMarked
package io.rotamq.bridge.relay;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
