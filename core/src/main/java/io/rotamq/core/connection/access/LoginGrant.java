package io.rotamq.core.connection.access;

import org.jspecify.annotations.Nullable;

/**
 * What a successful login established.
 *
 * @param username replaces the name in CONNECT, unless null
 * @param rules access rules that came with the login, in a form that only the authorizer reads.
 *     They are stored and migrate with the session
 * @param expiresAt when the client is disconnected, in milliseconds since the epoch; 0 for never
 */
public record LoginGrant(
        LoginMethod method,
        @Nullable String username,
        @Nullable String rules,
        long expiresAt,
        ParsedRules parsed) {
    public static final LoginGrant ANONYMOUS = of(LoginMethod.ANONYMOUS);
    public static final LoginGrant UNVERIFIED = of(LoginMethod.UNVERIFIED);
    public static final LoginGrant PASSWORD = of(LoginMethod.PASSWORD);
    public static final LoginGrant TOKEN = of(LoginMethod.TOKEN);

    public LoginGrant(
            LoginMethod method, @Nullable String username, @Nullable String rules, long expiresAt) {
        this(method, username, rules, expiresAt, new ParsedRules());
    }

    /** A copy with these rules, not yet parsed. */
    public LoginGrant withRules(String next) {
        return new LoginGrant(method, username, next, expiresAt);
    }

    private static LoginGrant of(LoginMethod method) {
        return new LoginGrant(method, null, null, 0);
    }
}
