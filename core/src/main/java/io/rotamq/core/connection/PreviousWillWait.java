package io.rotamq.core.connection;

import io.rotamq.core.session.lifecycle.ClusterSessions;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.mqtt.ReasonCode;

/**
 * Holds a CONNACK until the will of the client's previous connection is published. A will that
 * followed the client's first message would mark it as offline for good.
 *
 * <p>An outage of the registry must not keep the client out. It is then accepted, and has to
 * reconnect after the will, so that it announces itself again.
 */
final class PreviousWillWait implements ClusterSessions.ClaimListener {
    private final ClientConnection client;
    private final Runnable accept;
    private boolean accepted;

    private PreviousWillWait(ClientConnection client, Runnable accept) {
        this.client = client;
        this.accept = accept;
    }

    /** Runs {@code accept} at once if no will of the session waits for the registry. */
    static void begin(SessionEntry entry, ClientConnection client, Runnable accept) {
        ClusterSessions.Registration registration = entry.registration();
        if (registration == null || !registration.isClaiming()) {
            accept.run();
        } else {
            client.bufferInput();
            registration.awaitClaims(new PreviousWillWait(client, accept));
        }
    }

    @Override
    public void decided() {
        if (!accepted) {
            acceptOnce();
        } else if (!client.isClosed()) {
            client.disconnect(
                    ReasonCode.SERVER_BUSY,
                    "the previous connection's will was published late: connect again");
        }
    }

    @Override
    public void delayed() {
        acceptOnce();
    }

    private void acceptOnce() {
        if (!accepted && !client.isClosed()) {
            accepted = true;
            accept.run();
        }
    }
}
