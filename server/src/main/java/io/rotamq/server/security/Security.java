package io.rotamq.server.security;

import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.server.listener.ConnectPrecheck;
import io.rotamq.server.security.external.AuthorizerChain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The authenticator and authorizer built from the configuration.
 *
 * @param precheck runs before the authenticator is called
 */
public record Security(
        Authenticator authenticator, Authorizer authorizer, ConnectPrecheck precheck) {

    /**
     * Reads the users and JWT keys as a start would, and returns the warnings.
     *
     * @throws IOException when their file cannot be used; the message is for operators
     */
    public static List<String> check(SecuritySettings settings) throws IOException {
        Path file = settings.usersFile();
        if (file != null) {
            Users.open(file);
        }
        JwtLogin jwt = JwtLogin.open(settings, null);
        var _ = new LoginChain(settings, null, jwt, revocations(settings));
        AuthorizerChain.of(settings, Authorizer.ALLOW_ALL);
        return jwt == null ? List.of() : jwt.skippedKeys();
    }

    static @Nullable RevocationLists revocations(SecuritySettings settings) throws IOException {
        Path file = settings.identity().crlFile();
        return file == null ? null : new RevocationLists(file);
    }
}
