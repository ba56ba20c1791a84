package io.rotamq.core.port;

import io.rotamq.core.connection.access.LoginGrant;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import org.jspecify.annotations.Nullable;

/** Decides whether a client may connect. Called on the loop of the connection: must not block. */
@FunctionalInterface
public interface Authenticator {
    /** Accepts every client. */
    Authenticator ACCEPT_ALL = (connect, info) -> Result.ACCEPTED;

    Result authenticate(Connect connect, ConnectionInfo info);

    /**
     * The client with only those rules of its login that apply to its names and its connection,
     * which then mean the same wherever they are stored.
     */
    default Identity resolveRules(Identity client) {
        return client;
    }

    /** Whether a client that was accepted earlier still has access, its password aside. */
    default Result reauthenticate(Identity client) {
        return Result.ACCEPTED;
    }

    /**
     * Why an authenticated client may not be connected, such as for its identifier; null if it may.
     * Asked before any takeover, and again when access changes.
     */
    default Result.@Nullable Refused restriction(Identity client) {
        return null;
    }

    /** Whether a client's user name replaces its identifier. */
    default boolean usesUsernameAsClientId() {
        return false;
    }

    /** Changes with a user's password. Connections made under another version are closed. */
    default long credentialVersion(String username) {
        return 0;
    }

    /** Whether the key that verified a token is still in use. */
    default boolean trusts(AccessToken token) {
        return false;
    }

    /** The outcome; a refusal names the CONNACK reason code and a text for humans. */
    sealed interface Result {
        Result ACCEPTED = new Accepted();

        /** Without a {@code grant}, the token or else the name in CONNECT is taken as it is. */
        record Accepted(@Nullable AccessToken token, @Nullable LoginGrant grant) implements Result {
            public Accepted() {
                this(null);
            }

            public Accepted(@Nullable AccessToken token) {
                this(token, null);
            }

            /** The identity of the client that sent this user name. */
            public Identity identify(
                    String clientId, @Nullable String claimed, ConnectionInfo info) {
                String name = token == null ? claimed : token.username();
                if (grant == null) {
                    return new Identity(clientId, name, info, token);
                }
                return new Identity(
                        clientId,
                        grant.username() == null ? name : grant.username(),
                        info,
                        token,
                        grant);
            }
        }

        /** Without a {@code remedy}, that of the reason code applies. */
        record Refused(ReasonCode reasonCode, String reason, @Nullable LoginRemedy remedy)
                implements Result {
            public Refused(ReasonCode reasonCode, String reason) {
                this(reasonCode, reason, null);
            }

            /** With the code that a revoked login and a denied will have, whatever the cause. */
            public static Refused notAuthorized(String reason, @Nullable LoginRemedy remedy) {
                return new Refused(ReasonCode.NOT_AUTHORIZED, reason, remedy);
            }

            /** As the detail of a logged refusal. */
            @Override
            public String toString() {
                return reason;
            }
        }
    }
}
