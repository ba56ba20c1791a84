package io.rotamq.core.lifecycle;

import io.rotamq.core.access.LoginMethod;
import io.rotamq.core.port.AccessToken;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Identity;
import org.jspecify.annotations.Nullable;

/** An authenticated client, with the version of the credential that it presented. */
public record Login(Identity identity, long credentialVersion) {
    /** Why the login is no longer valid; null if it is. */
    public @Nullable String revocation(Authenticator authenticator) {
        if (identity.isInternal()) {
            return null;
        }
        if (authenticator.reauthenticate(identity)
                instanceof Authenticator.Result.Refused refused) {
            return refused.reason();
        }
        Authenticator.Result.Refused restriction = authenticator.restriction(identity);
        if (restriction != null) {
            return restriction.reason();
        }
        LoginMethod method = identity.grant().method();
        if (method == LoginMethod.CERTIFICATE || method == LoginMethod.HTTP) {
            return null;
        }
        AccessToken token = identity.token();
        if (token != null) {
            return authenticator.trusts(token) ? null : "the token is no longer trusted";
        }
        String user = identity.username();
        boolean changed =
                user != null && authenticator.credentialVersion(user) != credentialVersion;
        return changed ? "the user's password has changed" : null;
    }
}
