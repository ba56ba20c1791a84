package io.rotamq.server.security;

import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.server.config.settings.SecuritySettings;
import io.rotamq.server.net.ConnectPrecheck;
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
     * Reads the users and JWT keys, if there are any.
     *
     * @throws IOException when their file cannot be used; the message is for operators
     */
    public static Security of(SecuritySettings settings) throws IOException {
        Path file = settings.usersFile();
        return of(
                settings,
                file == null ? null : Users.open(file),
                JwtLogin.open(settings.jwt()),
                revocations(settings));
    }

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
        revocations(settings);
        JwtLogin jwt = JwtLogin.open(settings.jwt());
        return jwt == null ? List.of() : jwt.skippedKeys();
    }

    static @Nullable RevocationLists revocations(SecuritySettings settings) throws IOException {
        Path file = settings.identity().crlFile();
        return file == null ? null : new RevocationLists(file);
    }

    static Security of(
            SecuritySettings settings,
            @Nullable Users users,
            @Nullable JwtLogin jwt,
            @Nullable RevocationLists revocations) {
        Authenticator passwords =
                new PasswordAuthenticator(
                        users, settings.acceptsAnonymous(), settings.certificateLogin());
        Authorizer rules = AccessRules.of(settings.acl());
        ConnectPrecheck checks = users == null ? null : new PasswordChecks(users);
        if (jwt == null) {
            return new Security(
                    new LoginChain(settings, passwords, revocations),
                    rules,
                    checks == null ? ConnectPrecheck.NONE : checks);
        }
        JwtAuthenticator tokens = new JwtAuthenticator(jwt, passwords, checks);
        return new Security(new LoginChain(settings, tokens, revocations), rules, tokens);
    }
}
