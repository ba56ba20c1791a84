package io.rotamq.core.port;

import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.connection.access.LoginGrant;
import io.rotamq.core.connection.access.LoginMethod;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Who a client is, for authorisation and the log.
 *
 * @param grant of an {@linkplain #offline offline} identity, only the rules are known
 */
public record Identity(
        String clientId,
        @Nullable String username,
        ConnectionInfo connection,
        @Nullable AccessToken token,
        LoginGrant grant)
        implements LogSubject {
    private static final ConnectionInfo NO_CONNECTION = new ConnectionInfo("", "", null);

    /** No user name contains it [MQTT-1.5.4-2]. */
    private static final char RULES_SEPARATOR = '\0';

    /** Clients with one token share its grant, but the parsed rules contain the client's names. */
    public Identity {
        grant = grant.rules() == null ? grant : grant.withRules(grant.rules());
    }

    public Identity(
            String clientId,
            @Nullable String username,
            ConnectionInfo connection,
            @Nullable AccessToken token) {
        this(clientId, username, connection, token, grantOf(username, token));
    }

    private static LoginGrant grantOf(@Nullable String username, @Nullable AccessToken token) {
        if (token != null) {
            return LoginGrant.TOKEN;
        }
        return username == null ? LoginGrant.ANONYMOUS : LoginGrant.UNVERIFIED;
    }

    public Identity(String clientId, @Nullable String username, ConnectionInfo connection) {
        this(clientId, username, connection, null);
    }

    /**
     * The identity of a recovered or migrated session whose client has not connected here.
     *
     * @param principal from {@link #principal}; null or empty for an anonymous client
     */
    public static Identity offline(String clientId, @Nullable String principal) {
        String text = Objects.requireNonNullElse(principal, "");
        int end = text.indexOf(RULES_SEPARATOR);
        String name = end < 0 ? text : text.substring(0, end);
        Identity named = new Identity(clientId, name.isEmpty() ? null : name, NO_CONNECTION);
        if (end < 0) {
            return named;
        }
        LoginGrant grant = new LoginGrant(named.grant.method(), null, text.substring(end + 1), 0);
        return new Identity(clientId, named.username, NO_CONNECTION, null, grant);
    }

    /**
     * The user name and the rules of the login, as sessions and wills store them. Without rules it
     * is the name alone, which every release reads.
     */
    public String principal() {
        String name = Objects.requireNonNullElse(username, "");
        return grant.rules() == null ? name : name + RULES_SEPARATOR + grant.rules();
    }

    /** Whether it is a bridge or the admin API's test client, which no login or ban concerns. */
    public boolean isInternal() {
        return grant.method() == LoginMethod.ADMIN || BridgeSessions.isBridge(clientId);
    }

    /** Whether access rules do not apply to it. They apply to a bridge that has a user name. */
    public boolean isUnrestricted() {
        return grant.method() == LoginMethod.ADMIN
                || (username == null && BridgeSessions.isBridge(clientId));
    }

    /** False for an {@linkplain #offline offline} identity. */
    public boolean hasConnection() {
        return !connection.equals(NO_CONNECTION);
    }

    @Override
    public void logFields(BiConsumer<String, String> fields) {
        if (!clientId.isEmpty()) {
            fields.accept("client", clientId);
        }
        if (username != null) {
            // A misconfigured client sends its token as the user name.
            boolean isJwt = username.contains("eyJ") && username.contains(".ey");
            fields.accept("user", isJwt ? "(a JWT)" : username);
        }
        if (hasConnection()) {
            fields.accept("address", connection.remoteAddress());
        }
    }

    /** A client in a reconnect loop has a new port each time, but is one subject. */
    @Override
    public Object logKey() {
        String address = connection.remoteAddress();
        return Arrays.asList(
                clientId, username, address.substring(0, address.lastIndexOf(':') + 1));
    }
}
