package io.rotamq.core.session.lifecycle;

import io.rotamq.core.connection.client.Traffic;
import io.rotamq.core.connection.ratelimit.RateStatus;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Authenticator;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import org.jspecify.annotations.Nullable;

/** The connection that is attached to a session. */
public interface AttachedClient {
    /** The will to publish if the connection is lost. */
    @Nullable Will will();

    /** Closes the connection because the same client connected again [MQTT-3.1.4-3]. */
    void takenOver();

    /** Closes the connection, telling an MQTT 5 client why. */
    void disconnect(ReasonCode reasonCode, String reason);

    /** Closes the connection because its login is no longer valid. */
    default void revoked(Authenticator.Result.Refused why) {
        disconnect(why.reasonCode(), why.reason());
    }

    /** Holds the cursors of per-publisher strategies; null once the connection has closed. */
    default @Nullable Publisher publisher() {
        return null;
    }

    /** Null once the connection has closed. */
    default @Nullable ProtocolVersion version() {
        return null;
    }

    default Traffic traffic() {
        return Traffic.NONE;
    }

    /** The users, rules or limits have been reloaded. */
    default void accessChanged() {}

    /** Null without a rate limit. */
    default @Nullable RateStatus rateStatus() {
        return null;
    }
}
