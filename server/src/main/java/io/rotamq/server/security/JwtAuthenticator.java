package io.rotamq.server.security;

import io.rotamq.core.port.AccessToken;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LoginRemedy;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.listener.ConnectPrecheck;
import io.rotamq.server.listener.admission.SlowCheck;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Accepts clients with a valid token, and leaves those without one to the password login. */
final class JwtAuthenticator implements Authenticator, ConnectPrecheck {
    private static final Result NO_TOKEN =
            new Result.Refused(
                    ReasonCode.BAD_USER_NAME_OR_PASSWORD,
                    "the password is not a JWT",
                    LoginRemedy.TOKEN);

    private final JwtLogin login;
    private final Authenticator passwords;
    private final @Nullable ConnectPrecheck passwordChecks;
    private final LoginThreads threads = new LoginThreads("rotamq-tokens-");

    /**
     * Without {@code passwordChecks} there is no users file, and only a token proves a user name.
     */
    JwtAuthenticator(
            JwtLogin login, Authenticator passwords, @Nullable ConnectPrecheck passwordChecks) {
        this.login = login;
        this.passwords = passwords;
        this.passwordChecks = passwordChecks;
    }

    @Override
    public @Nullable SlowCheck slowCheck(Connect connect, Supplier<ConnectionInfo> info) {
        return passwordChecks == null || JwtLogin.token(connect) != null
                ? null
                : passwordChecks.slowCheck(connect, info);
    }

    @Override
    public boolean begin(Connect connect, BooleanSupplier wanted, Runnable then) {
        String token = JwtLogin.token(connect);
        if (token == null) {
            return passwordChecks != null && passwordChecks.begin(connect, wanted, then);
        }
        Runnable again = () -> threads.submit(() -> login.verify(token), wanted, then);
        threads.submit(() -> login.prepare(token, again, then), wanted, () -> {});
        return true;
    }

    @Override
    public Result authenticate(Connect connect, ConnectionInfo info) {
        String token = JwtLogin.token(connect);
        if (token != null) {
            return login.verify(token);
        }
        return needsToken(connect.username()) ? NO_TOKEN : passwords.authenticate(connect, info);
    }

    @Override
    public Result reauthenticate(Identity client) {
        // A stored session or will does not record whether its user had a token.
        if (client.token() != null || !client.hasConnection()) {
            return Result.ACCEPTED;
        }
        return needsToken(client.username()) ? NO_TOKEN : passwords.reauthenticate(client);
    }

    @Override
    public long credentialVersion(String username) {
        return passwords.credentialVersion(username);
    }

    @Override
    public boolean trusts(AccessToken token) {
        return login.verifier().trusts(token);
    }

    private boolean needsToken(@Nullable String username) {
        return username != null && passwordChecks == null;
    }
}
