package io.rotamq.core.connection.client;

import org.jspecify.annotations.Nullable;

/**
 * A refused CONNECT, SUBSCRIBE or PUBLISH, or a subscription or connection that the broker ended.
 *
 * @param time of the latest repeat, in milliseconds since the epoch
 * @param clientId empty if the client gave none
 * @param reason the MQTT 5 reason code in snake case or, if there is none, the logged event
 * @param remedy null unless its cause has one of its own
 */
public record Refusal(
        long time,
        String operation,
        String clientId,
        @Nullable String username,
        @Nullable String address,
        String reason,
        String detail,
        long count,
        @Nullable String remedy) {}
