package io.rotamq.core.connection.client;

import io.rotamq.mqtt.ReasonCode;
import java.util.Locale;

/**
 * Why a connection ended.
 *
 * @param name in snake case; EMQX's term where it has one
 * @param detail for humans
 */
public record DisconnectReason(String name, String detail) {
    public static final DisconnectReason NORMAL =
            new DisconnectReason("normal", "the client sent DISCONNECT");
    public static final DisconnectReason TCP_CLOSED =
            new DisconnectReason("tcp_closed", "the connection closed without a DISCONNECT");
    public static final DisconnectReason TAKEN_OVER =
            new DisconnectReason("takenover", "the same client identifier connected again");

    /** What a draining node tells the clients that it disconnects or refuses. */
    public static final String DRAINING = "this node is draining: connect to another";

    /** The broker disconnects a client with this code. */
    public static DisconnectReason of(ReasonCode code, String detail) {
        String name =
                switch (code) {
                    case ADMINISTRATIVE_ACTION -> "kicked";
                    case KEEP_ALIVE_TIMEOUT -> "keepalive_timeout";
                    default -> code.name().toLowerCase(Locale.ROOT);
                };
        return new DisconnectReason(name, detail);
    }

    /** Whether the broker disconnects with this code for a stop, a drain or a rebalance. */
    public static boolean isPlanned(ReasonCode code) {
        return code == ReasonCode.SERVER_SHUTTING_DOWN || code == ReasonCode.USE_ANOTHER_SERVER;
    }

    /** The client sent a DISCONNECT with this code. */
    public static DisconnectReason ofClient(ReasonCode code) {
        return code == ReasonCode.SUCCESS
                ? NORMAL
                : of(code, "the client sent DISCONNECT with this reason");
    }
}
