package io.rotamq.server.security;

import io.rotamq.core.connection.access.LoginGrant;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LoginRemedy;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * Accepts users with a verified password, and anonymous clients if configured. It reads only cached
 * results, so it never blocks the loop: {@link PasswordChecks} run first.
 */
final class PasswordAuthenticator implements Authenticator {
    private static final Result VERIFIED = new Result.Accepted(null, LoginGrant.PASSWORD);
    private static final Result NO_STRANGERS =
            new Result.Refused(
                    ReasonCode.NOT_AUTHORIZED, "a user name is required", LoginRemedy.NO_USER);
    private static final Result WRONG =
            new Result.Refused(
                    ReasonCode.BAD_USER_NAME_OR_PASSWORD,
                    "unknown user name or wrong password",
                    LoginRemedy.PASSWORD);
    private static final Result DELETED =
            new Result.Refused(
                    ReasonCode.NOT_AUTHORIZED, "the user no longer exists", LoginRemedy.NO_USER);

    private final @Nullable Passwords users;
    private final boolean acceptsAnonymous;
    private final boolean certificateLogin;

    /**
     * Creates the authenticator.
     *
     * @param users null if there are none; user names are then unverified
     * @param acceptsAnonymous whether a client may connect without a user name
     * @param certificateLogin whether a verified client certificate replaces the user name
     */
    PasswordAuthenticator(
            @Nullable Passwords users, boolean acceptsAnonymous, boolean certificateLogin) {
        this.certificateLogin = certificateLogin;
        this.users = users;
        this.acceptsAnonymous = acceptsAnonymous;
    }

    @Override
    public Result authenticate(Connect connect, ConnectionInfo info) {
        String name = connect.username();
        if (users == null || name == null) {
            return anonymous(info);
        }
        byte[] password = connect.password();
        boolean right = password != null && users.isVerified(name, password);
        return right ? VERIFIED : WRONG;
    }

    @Override
    public Result reauthenticate(Identity client) {
        String name = client.username();
        if (users == null || name == null) {
            // Whether a recovered session's client had a certificate is not recorded.
            return client.hasConnection() ? anonymous(client.connection()) : Result.ACCEPTED;
        }
        return users.find(name) == null ? DELETED : Result.ACCEPTED;
    }

    @Override
    public long credentialVersion(String username) {
        Credential credential = users == null ? null : users.find(username);
        return credential == null ? 0 : credential.version();
    }

    private Result anonymous(ConnectionInfo info) {
        return acceptsAnonymous || (certificateLogin && info.certificateSubject() != null)
                ? Result.ACCEPTED
                : NO_STRANGERS;
    }
}
