package io.rotamq.core.admin;

import io.rotamq.core.connection.client.Disconnection;
import io.rotamq.core.plaingroup.strategy.ConnectionDetails;
import io.rotamq.core.port.Identity;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.lifecycle.AttachedClient;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.mqtt.ProtocolVersion;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A session at one moment.
 *
 * @param protocol null while offline
 * @param sessionExpiry in seconds
 * @param inFlight deliveries that are unacknowledged, or not yet settled explicitly
 * @param window QoS 1 and 2 deliveries that may be in flight; 0 while offline
 * @param login how the client logged in; like the times, null if that was before a restart or on
 *     another node
 * @param disconnectedAt of the latest connection that has ended
 */
public record SessionStatus(
        String clientId,
        boolean connected,
        @Nullable String username,
        @Nullable String remoteAddress,
        @Nullable String protocol,
        long sessionExpiry,
        int subscriptions,
        int queued,
        int inFlight,
        int window,
        @Nullable String login,
        @Nullable String connectedAt,
        @Nullable String disconnectedAt,
        @Nullable String disconnectReason,
        @Nullable String disconnectDetail,
        @Nullable Boolean rateLimited) {
    /** On the session's shard. */
    public static SessionStatus of(SessionEntry entry) {
        Session session = entry.session();
        AttachedClient client = entry.client();
        ConnectionDetails details = session.connectionDetails();
        Identity identity = session.identity();
        Disconnection last = entry.lastDisconnection();
        return new SessionStatus(
                entry.clientId(),
                client != null,
                identity.username(),
                details == null ? null : details.remoteAddress(),
                client == null ? null : label(client.version()),
                session.expiryInterval(),
                session.subscriptions().size(),
                session.queued(),
                session.sourceDeliveries().unfinished(),
                details == null ? 0 : details.window(),
                identity.hasConnection() ? identity.grant().method().label() : null,
                time(entry.connectedAt()),
                time(last == null ? entry.offlineSince() : last.at()),
                last == null ? null : last.reason().name(),
                last == null ? null : last.reason().detail(),
                entry.isRateLimited());
    }

    private static @Nullable String time(long wallMillis) {
        return wallMillis > 0 ? Instant.ofEpochMilli(wallMillis).toString() : null;
    }

    private static @Nullable String label(@Nullable ProtocolVersion version) {
        return switch (version) {
            case null -> null;
            case MQTT_3_1 -> "3.1";
            case MQTT_3_1_1 -> "3.1.1";
            case MQTT_5 -> "5.0";
        };
    }
}
