/**
 * Start-up and shutdown: builds each subsystem from its settings and wires them together. {@code
 * Broker} holds the order.
 */
@NullMarked
package io.rotamq.server;

import org.jspecify.annotations.NullMarked;
