package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Login with a JSON Web Token as the password.
 *
 * @param secret the HMAC key; empty for none
 * @param jwksFile the JSON Web Key Set; null for none
 * @param issuer the required {@code iss}; empty for any
 * @param audience the required {@code aud}; empty if tokens must have none
 * @param usernameClaim the claim that names the user
 * @param clockSkew the tolerance for {@code nbf} and {@code exp}
 * @param jwksUrl where a key set is fetched; empty for none
 * @param aclClaim the claim with access rules; empty for none
 */
public record JwtSettings(
        String secret,
        @Nullable Path jwksFile,
        String issuer,
        String audience,
        String usernameClaim,
        Duration clockSkew,
        String jwksUrl,
        Duration jwksRefresh,
        String aclClaim) {

    private static final Setting<String> SECRET =
            Setting.of(
                            "security.jwt.secret",
                            ValueTypes.secret(),
                            "",
                            "Enables [JWT login](../operations/access.md#jwt) with this HMAC key of"
                                    + " at least 32 bytes. Never shown.")
                    .with(Caveat.enables("security.jwt."));
    public static final Setting<Optional<Path>> JWKS_FILE =
            Setting.of(
                            "security.jwt.jwks-file",
                            ValueTypes.file(),
                            "",
                            "Enables JWT login with the keys of this JSON Web Key Set. Changes"
                                    + " apply within two seconds.")
                    .with(Caveat.enables("security.jwt."));
    private static final Setting<String> JWKS_URL =
            Setting.of(
                            "security.jwt.jwks-url",
                            ValueTypes.text(),
                            "",
                            "Enables JWT login with the JSON Web Key Set at this HTTP or HTTPS"
                                    + " URL.")
                    .with(Caveat.enables("security.jwt."));
    private static final Setting<Duration> JWKS_REFRESH =
            Setting.of(
                            "security.jwt.jwks-refresh",
                            NumericTypes.duration(Duration.ofSeconds(1), Duration.ofDays(1)),
                            "5m",
                            "How often the URL is fetched. A token that no key verifies causes a"
                                    + " fetch too, at most every ten seconds.")
                    .with(Caveat.needs("security.jwt.jwks-url"));
    private static final Setting<String> ACL_CLAIM =
            Setting.of(
                    "security.jwt.acl-claim",
                    ValueTypes.text(),
                    "",
                    "The claim with the client's [access"
                            + " rules](../reference/access.md#rules-from-a-login), usually `acl`."
                            + " Empty: none is read.");
    private static final Setting<String> ISSUER =
            Setting.of(
                            "security.jwt.issuer",
                            ValueTypes.text(),
                            "",
                            "The `iss` that tokens must have. Empty: any.")
                    .with(Caveat.NOT_A_LIST);
    private static final Setting<String> AUDIENCE =
            Setting.of(
                            "security.jwt.audience",
                            ValueTypes.text(),
                            "",
                            "The value that a token's `aud` must include. Empty: tokens must have"
                                    + " no `aud`.")
                    .with(Caveat.NOT_A_LIST);
    private static final Setting<String> USERNAME_CLAIM =
            Setting.of(
                    "security.jwt.username-claim",
                    ValueTypes.text(),
                    "sub",
                    "The claim that gives the user name for the ACL and the log.");
    private static final Setting<Duration> CLOCK_SKEW =
            Setting.of(
                    "security.jwt.clock-skew",
                    NumericTypes.duration(Duration.ZERO, Duration.ofMinutes(10)),
                    "10s",
                    "How long before its `nbf` and after its `exp` a token is valid.");

    static final List<Setting<?>> ALL =
            List.of(
                    SECRET,
                    JWKS_FILE,
                    JWKS_URL,
                    JWKS_REFRESH,
                    ISSUER,
                    AUDIENCE,
                    USERNAME_CLAIM,
                    ACL_CLAIM,
                    CLOCK_SKEW);

    public boolean enabled() {
        return !secret.isEmpty() || jwksFile != null || !jwksUrl.isEmpty();
    }

    static JwtSettings of(Values values) {
        JwtSettings jwt =
                new JwtSettings(
                        values.get(SECRET),
                        values.get(JWKS_FILE).orElse(null),
                        values.get(ISSUER),
                        values.get(AUDIENCE),
                        values.get(USERNAME_CLAIM),
                        values.get(CLOCK_SKEW),
                        values.get(JWKS_URL).strip(),
                        values.get(JWKS_REFRESH),
                        values.get(ACL_CLAIM));
        if (jwt.jwksUrl.matches("(?i)http://(?!(localhost|127[0-9.]+|\\[::1])([:/]|$)).*")) {
            values.warn(JWKS_URL, "without HTTPS, whoever can alter this traffic can sign tokens");
        }
        return jwt;
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "JwtSettings[jwksFile=%s, issuer=%s, audience=%s]"
                .formatted(jwksFile, issuer, audience);
    }
}
