package io.rotamq.core.port;

import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Who a client is, for authorisation and the log. */
public record Identity(String clientId, @Nullable String username, ConnectionInfo connection)
        implements LogSubject {
    private static final ConnectionInfo NO_CONNECTION = new ConnectionInfo("", "", null);

    /**
     * The identity of a recovered or migrated session whose client has not connected here.
     *
     * @param username null or empty for an anonymous client
     */
    public static Identity offline(String clientId, @Nullable String username) {
        boolean anonymous = username == null || username.isEmpty();
        return new Identity(clientId, anonymous ? null : username, NO_CONNECTION);
    }

    @Override
    public void logFields(BiConsumer<String, String> fields) {
        fields.accept("client", clientId);
        if (username != null) {
            fields.accept("user", username);
        }
        if (!connection.remoteAddress().isEmpty()) {
            fields.accept("address", connection.remoteAddress());
        }
    }

    /** A client in a reconnect loop has a new port each time, but is one subject. */
    @Override
    public Object logKey() {
        return clientId.isEmpty() && username != null ? username : clientId;
    }
}
