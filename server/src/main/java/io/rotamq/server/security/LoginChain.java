package io.rotamq.server.security;

import io.rotamq.config.settings.HttpSettings;
import io.rotamq.config.settings.IdentitySettings;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.core.connection.access.LoginGrant;
import io.rotamq.core.connection.access.LoginMethod;
import io.rotamq.core.connection.access.PeerCertificate;
import io.rotamq.core.port.AccessToken;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LoginRemedy;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.listener.ConnectPrecheck;
import io.rotamq.server.listener.admission.SlowCheck;
import io.rotamq.server.listener.admission.Stage;
import io.rotamq.server.security.external.LoginHook;
import io.rotamq.server.security.external.LoginRules;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides who a client is: the name in its certificate, or else the user of its token or password.
 * A login service is asked about every client that has no token and is not one of the users. It
 * also holds the restrictions that apply however a client logged in. Thread-safe.
 */
final class LoginChain implements Authenticator, ConnectPrecheck {
    private static final Result.Refused UNPROVEN =
            new Result.Refused(
                    ReasonCode.BAD_USER_NAME_OR_PASSWORD,
                    "nothing proves the user name",
                    LoginRemedy.NO_USER);
    private static final Result.Refused NO_USER =
            new Result.Refused(
                    ReasonCode.NOT_AUTHORIZED, "a user name is required", LoginRemedy.NO_USER);

    private static final Result NOT_ASKED =
            new Result.Refused(
                    ReasonCode.SERVER_UNAVAILABLE, "the users have just changed: connect again");

    private final SecuritySettings settings;
    private final IdentitySettings identity;
    private final Authenticator credentials;
    private final ConnectPrecheck credentialChecks;
    private final @Nullable Passwords users;
    private final @Nullable JwtLogin jwt;
    private final @Nullable LoginHook hook;
    private final @Nullable RevocationLists revocations;
    private final ClientIdPattern clientIds;

    LoginChain(
            SecuritySettings settings,
            @Nullable Passwords users,
            @Nullable JwtLogin jwt,
            @Nullable RevocationLists revocations)
            throws IOException {
        this(settings, users, jwt, revocations, hook(settings));
    }

    private LoginChain(
            SecuritySettings settings,
            @Nullable Passwords users,
            @Nullable JwtLogin jwt,
            @Nullable RevocationLists revocations,
            @Nullable LoginHook hook) {
        Authenticator passwords =
                new PasswordAuthenticator(
                        users, settings.acceptsAnonymous(), settings.certificateLogin());
        ConnectPrecheck checks = users == null ? null : new PasswordChecks(users);
        if (jwt == null) {
            this.credentials = passwords;
            this.credentialChecks = checks == null ? ConnectPrecheck.NONE : checks;
        } else {
            JwtAuthenticator tokens = new JwtAuthenticator(jwt, passwords, checks);
            this.credentials = tokens;
            this.credentialChecks = tokens;
        }
        this.hook = hook;
        this.jwt = jwt;
        this.users = users;
        this.settings = settings;
        this.identity = settings.identity();
        this.revocations = revocations;
        this.clientIds = ClientIdPattern.of(identity.clientId());
    }

    private static @Nullable LoginHook hook(SecuritySettings settings) throws IOException {
        HttpSettings http = settings.http();
        return http.login() == null
                ? null
                : new LoginHook(http.login(), http, settings.acceptsAnonymous());
    }

    /** The same with runtime users, which make the settings verify user names. */
    LoginChain withRuntimeUsers(RuntimeUsers all) {
        return all.equals(users)
                ? this
                : new LoginChain(settings.withRuntimeUsers(), all, jwt, revocations, hook);
    }

    SecuritySettings settings() {
        return settings;
    }

    @Override
    public @Nullable SlowCheck slowCheck(Connect connect, Supplier<ConnectionInfo> info) {
        if (hook != null && needsHook(connect, info.get())) {
            return new SlowCheck(Stage.LOGIN_HOOK, settings.http().maxConcurrent());
        }
        return identity.usesCertificates() && isNamedByCertificate(info.get())
                ? null
                : credentialChecks.slowCheck(connect, info);
    }

    @Override
    public boolean begin(Connect connect, BooleanSupplier wanted, Runnable then) {
        return credentialChecks.begin(connect, wanted, then);
    }

    @Override
    public boolean begin(
            Connect connect,
            Supplier<ConnectionInfo> connection,
            BooleanSupplier wanted,
            Consumer<@Nullable Result> then) {
        if (hook != null || identity.usesCertificates()) {
            ConnectionInfo info = connection.get();
            if (hook != null && needsHook(connect, info)) {
                hook.login(
                        connect,
                        info,
                        certificateName(info),
                        wanted,
                        result -> then.accept(withCertificate(result, connect, info)));
                return true;
            }
            if (isNamedByCertificate(info)) {
                return false;
            }
        }
        return begin(connect, wanted, () -> then.accept(null));
    }

    private boolean needsHook(Connect connect, ConnectionInfo info) {
        if (isNamedByCertificate(info)) {
            return certificateName(info) != null;
        }
        boolean hasToken = settings.jwt().enabled() && JwtLogin.token(connect) != null;
        return !hasToken
                && (users == null
                        || connect.username() == null
                        || users.find(connect.username()) == null);
    }

    @Override
    public Result authenticate(Connect connect, ConnectionInfo info) {
        return withCertificate(verify(connect, info), connect, info);
    }

    /** An authorization service may decide by the certificate, so the session records it. */
    private Result withCertificate(Result result, Connect connect, ConnectionInfo info) {
        PeerCertificate certificate = info.certificate();
        if (certificate == null
                || settings.http().authorize() == null
                || !(result instanceof Result.Accepted accepted)) {
            return result;
        }
        LoginGrant grant = accepted.identify(connect.clientId(), connect.username(), info).grant();
        return new Result.Accepted(
                accepted.token(),
                grant.withRules(LoginRules.withCertificate(grant.rules(), certificate)));
    }

    private Result verify(Connect connect, ConnectionInfo info) {
        if (hook != null && needsHook(connect, info)) {
            return NOT_ASKED;
        }
        if (isNamedByCertificate(info)) {
            String name = certificateName(info);
            return name == null
                    ? new Result.Refused(
                            ReasonCode.NOT_AUTHORIZED,
                            "the certificate has no usable " + identity.certificate().spelling(),
                            LoginRemedy.CERTIFICATE)
                    : new Result.Accepted(
                            null, new LoginGrant(LoginMethod.CERTIFICATE, name, null, 0));
        }
        Result result = credentials.authenticate(connect, info);
        boolean unproven = connect.username() != null && result.equals(Result.ACCEPTED);
        return unproven && settings.verifiesUsers() ? UNPROVEN : result;
    }

    private boolean isNamedByCertificate(ConnectionInfo info) {
        return identity.usesCertificates() && info.certificate() != null;
    }

    private @Nullable String certificateName(ConnectionInfo info) {
        PeerCertificate certificate = info.certificate();
        if (certificate == null) {
            return null;
        }
        String name =
                switch (identity.certificate()) {
                    case NONE -> null;
                    case CN -> certificate.commonName();
                    case SUBJECT -> certificate.subject();
                    case SAN_DNS -> certificate.dnsName();
                    case SAN_URI -> certificate.uri();
                };
        return name != null && JwtVerifier.isUsername(name) ? name : null;
    }

    @Override
    public Result reauthenticate(Identity client) {
        if (!client.hasConnection()) {
            // A stored session does not record how its user logged in.
            return identity.usesCertificates() || hook != null
                    ? Result.ACCEPTED
                    : credentials.reauthenticate(client);
        }
        LoginMethod method = client.grant().method();
        if (method == LoginMethod.HTTP) {
            return hook == null ? UNPROVEN : Result.ACCEPTED;
        }
        if (method == LoginMethod.CERTIFICATE) {
            String name = certificateName(client.connection());
            return name != null && name.equals(client.username()) ? Result.ACCEPTED : UNPROVEN;
        }
        Result result = credentials.reauthenticate(client);
        boolean unproven =
                method == LoginMethod.UNVERIFIED
                        || (method == LoginMethod.PASSWORD && users == null);
        return unproven && settings.verifiesUsers() && result instanceof Result.Accepted
                ? UNPROVEN
                : result;
    }

    @Override
    public Result.@Nullable Refused restriction(Identity client) {
        PeerCertificate certificate = client.connection().certificate();
        String revoked =
                certificate == null || revocations == null
                        ? null
                        : revocations.refusal(certificate);
        if (revoked != null) {
            return new Result.Refused(ReasonCode.NOT_AUTHORIZED, revoked, LoginRemedy.CERTIFICATE);
        }
        if (identity.usernameAsClientId() && !client.clientId().equals(client.username())) {
            return NO_USER;
        }
        return clientIds.matches(client.clientId(), client.username())
                ? null
                : new Result.Refused(
                        ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                        "the client identifier must match " + clientIds + " (security.client-id)",
                        LoginRemedy.CLIENT_ID);
    }

    @Override
    public boolean usesUsernameAsClientId() {
        return identity.usernameAsClientId();
    }

    @Override
    public long credentialVersion(String username) {
        return credentials.credentialVersion(username);
    }

    @Override
    public boolean trusts(AccessToken token) {
        return credentials.trusts(token);
    }
}
