package io.rotamq.core.connection;

import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Identity;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.presence.PresentConnection;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import org.jspecify.annotations.Nullable;

/** The state of a connection whose CONNECT was accepted. Owned by the connection's shard. */
final class ConnectionState {
    final ProtocolVersion version;
    final SessionEntry entry;
    final Identity identity;
    final ClientAccess access;
    final Publisher publisher;

    /** The Session Expiry Interval of the CONNECT, in seconds. */
    final long requestedExpiry;

    @Nullable Will will;

    /** The group that its latest lookup by name has found. */
    @Nullable SubscriptionFilter foundGroup;

    /** Null while presence events are off. */
    @Nullable PresentConnection presence;

    ConnectionState(Connect connect, SessionEntry entry, Identity identity, ClientAccess access) {
        this.access = access;
        this.version = connect.version();
        this.entry = entry;
        this.identity = identity;
        this.publisher = new Publisher(entry.clientId());
        this.requestedExpiry = connect.properties().sessionExpiry();
        this.will = connect.will();
    }

    Session session() {
        return entry.session();
    }

    boolean isV5() {
        return version.isV5();
    }

    boolean isSendWindowFull() {
        for (Subscription subscription : session().subscriptions()) {
            Worker worker = subscription.worker();
            if (worker != null && worker.limit().credit() == 0) {
                return true;
            }
        }
        return session().window().free() <= 0;
    }

    /** Only then may reading be paused: a subscriber's acknowledgements must get through. */
    boolean onlyPublishes() {
        Session session = session();
        return session.subscriptions().isEmpty()
                && session.inflight() == 0
                && session.queued() == 0;
    }
}
