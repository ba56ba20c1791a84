/**
 * Packet-level MQTT connections to any broker, for the tools and for bridges. They use Netty's
 * codec rather than RotaMQ's, so that a measurement shares no protocol code with the broker it
 * measures.
 */
@NullMarked
package io.rotamq.tools.client;

import org.jspecify.annotations.NullMarked;
