package io.rotamq.core.connection.client;

/**
 * A connection that has ended.
 *
 * @param at in milliseconds since the epoch
 */
public record Disconnection(long at, DisconnectReason reason, Traffic traffic) {}
