package io.rotamq.core.client;

/**
 * A connection that has ended.
 *
 * @param at in milliseconds since the epoch
 */
public record Disconnection(long at, DisconnectReason reason, Traffic traffic) {}
