package io.rotamq.server.security.external;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.config.settings.HttpSettings;
import io.rotamq.core.connection.access.LoginGrant;
import io.rotamq.core.connection.access.LoginMethod;
import io.rotamq.core.port.Authenticator.Result;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.LoginRemedy;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.security.external.Hook.Reply;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Asks an HTTP service whether a client may connect. Thread-safe. */
public final class LoginHook {
    /** A later {@code expire_at} was written in milliseconds. */
    private static final long MAX_EXPIRY_SECONDS = 253_402_300_800L;

    private final Hook hook;
    private final boolean acceptsAnonymous;

    /**
     * Checks the templates; the message of a failure is for operators.
     *
     * @param acceptsAnonymous whether a client without a name gets in if the service ignores it
     */
    public LoginHook(HttpSettings.Hook login, HttpSettings settings, boolean acceptsAnonymous)
            throws IOException {
        this.hook = new Hook(login, settings, Placeholders.LOGIN);
        this.acceptsAnonymous = acceptsAnonymous;
    }

    /**
     * Answers once, on any thread.
     *
     * @param certified the user name from a certificate, which replaces that of the CONNECT
     */
    public void login(
            Connect connect,
            ConnectionInfo info,
            @Nullable String certified,
            BooleanSupplier wanted,
            Consumer<@Nullable Result> then) {
        String user = certified == null ? connect.username() : certified;
        byte[] bytes = Objects.requireNonNullElse(connect.password(), new byte[0]);
        String password = new String(bytes, UTF_8);
        if (!Arrays.equals(password.getBytes(UTF_8), bytes)) {
            then.accept(invalid("the password is not UTF-8, which the login service needs"));
            return;
        }
        Map<String, String> values = Placeholders.of(connect.clientId(), user, info);
        values.put("password", password);
        hook.call(values, wanted, reply -> then.accept(result(reply, values, user, certified)));
    }

    private Result result(
            Reply reply,
            Map<String, String> request,
            @Nullable String user,
            @Nullable String certified) {
        return switch (reply) {
            case Reply.Allow(var body) -> allowed(body, request, certified);
            case Reply.Deny() ->
                    new Result.Refused(
                            ReasonCode.NOT_AUTHORIZED,
                            "denied by the login service",
                            LoginRemedy.LOGIN_SERVICE);
            case Reply.Ignore _ when user == null && acceptsAnonymous -> Result.ACCEPTED;
            case Reply.Ignore(var how) ->
                    new Result.Refused(
                            ReasonCode.NOT_AUTHORIZED,
                            "not allowed by the login service: " + how,
                            LoginRemedy.LOGIN_SERVICE);
            case Reply.Failure(var cause) ->
                    new Result.Refused(
                            ReasonCode.SERVER_UNAVAILABLE,
                            "the login service is unavailable: " + cause);
        };
    }

    private static Result allowed(
            JsonNode body, Map<String, String> request, @Nullable String certified) {
        long expiresAt = 0;
        if (body.hasNonNull("expire_at")) {
            JsonNode field = body.path("expire_at");
            String text = field.isValueNode() ? field.asString() : "";
            long seconds = text.matches("[0-9]{1,12}") ? Long.parseLong(text) : 0;
            expiresAt = seconds * 1_000;
            if (seconds > MAX_EXPIRY_SECONDS || expiresAt <= SteadyClock.SYSTEM.latestMillis()) {
                return invalid(
                        "the login service's expire_at is not a future time in Unix seconds");
            }
        }
        try {
            LoginMethod method = certified == null ? LoginMethod.HTTP : LoginMethod.CERTIFICATE;
            return new Result.Accepted(
                    null,
                    new LoginGrant(
                            method, certified, LoginRules.ofResponse(body, request), expiresAt));
        } catch (LoginRules.Malformed e) {
            return invalid("the login service's " + e.getMessage());
        }
    }

    private static Result invalid(String reason) {
        return new Result.Refused(ReasonCode.BAD_USER_NAME_OR_PASSWORD, reason);
    }
}
