package io.rotamq.core.session.lifecycle;

import io.rotamq.core.connection.access.LoginMethod;
import io.rotamq.core.port.AccessToken;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authenticator.Result.Refused;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LoginRemedy;
import org.jspecify.annotations.Nullable;

/** An authenticated client, with the version of the credential that it presented. */
public record Login(Identity identity, long credentialVersion) {
    /** Why the login is no longer valid; null if it is. */
    public @Nullable Refused revocation(Authenticator authenticator) {
        if (identity.isInternal()) {
            return null;
        }
        if (authenticator.reauthenticate(identity) instanceof Refused refused) {
            return Refused.notAuthorized(refused.reason(), refused.remedy());
        }
        Refused restriction = authenticator.restriction(identity);
        if (restriction != null) {
            return Refused.notAuthorized(restriction.reason(), restriction.remedy());
        }
        LoginMethod method = identity.grant().method();
        if (method == LoginMethod.CERTIFICATE || method == LoginMethod.HTTP) {
            return null;
        }
        AccessToken token = identity.token();
        if (token != null) {
            return authenticator.trusts(token)
                    ? null
                    : Refused.notAuthorized("the token is no longer trusted", LoginRemedy.TOKEN);
        }
        String user = identity.username();
        boolean changed =
                user != null && authenticator.credentialVersion(user) != credentialVersion;
        return changed
                ? Refused.notAuthorized("the user's password has changed", LoginRemedy.PASSWORD)
                : null;
    }
}
