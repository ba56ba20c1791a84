/**
 * Packet-level MQTT 5 connections to any broker. They use Netty's codec rather than RotaMQ's, so
 * that a measurement shares no protocol code with the broker it measures.
 */
@NullMarked
package io.rotamq.tools.client;

import org.jspecify.annotations.NullMarked;
