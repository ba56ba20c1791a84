/**
 * Start-up and shutdown: builds each subsystem from its settings and wires them together. {@code
 * Broker} holds the order.
 */
@Internal
@NullMarked
package io.rotamq.server;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
