package io.rotamq.server.security;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.rotamq.config.settings.JwtSettings;
import io.rotamq.core.connection.access.LoginGrant;
import io.rotamq.core.connection.access.LoginMethod;
import io.rotamq.core.port.AccessToken;
import io.rotamq.core.port.Authenticator.Result;
import io.rotamq.core.port.LoginRemedy;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.security.external.LoginRules;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.text.ParseException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Verifies tokens against one set of keys. Verdicts are cached, so that an event loop finds the one
 * that a login thread has just computed. Thread-safe.
 */
final class JwtVerifier {
    static final Result UNKNOWN_KEY =
            Verdict.refused("no configured key verifies the token's signature");

    private static final int MAX_TOKEN_LENGTH = 16 * 1024;
    private static final int MAX_USERNAME_LENGTH = 1024;
    private static final int MAX_CACHED = 4096;

    /** A later {@code exp} was written in milliseconds, and would never come. */
    private static final Instant MAX_EXPIRY = Instant.parse("+10000-01-02T00:00:00Z");

    private final JwtSettings settings;
    private final List<JwtKey> keys;

    /** By the token's digest. Guarded by itself. */
    private final SequencedMap<String, Verdict> cache = new LinkedHashMap<>();

    /** The result for a token between two times, in milliseconds since the epoch. */
    private record Verdict(Result result, long from, long until) {
        static Verdict invalid(String reason) {
            return new Verdict(refused(reason), Long.MIN_VALUE, Long.MAX_VALUE);
        }

        Result at(long now) {
            if (now < from) {
                return refused("the token is not valid before " + Instant.ofEpochMilli(from));
            }
            return now < until
                    ? result
                    : refused("the token expired at " + Instant.ofEpochMilli(until));
        }

        private static Result refused(String reason) {
            return new Result.Refused(
                    ReasonCode.BAD_USER_NAME_OR_PASSWORD, reason, LoginRemedy.TOKEN);
        }
    }

    JwtVerifier(JwtSettings settings, List<JwtKey> keys) {
        this.settings = settings;
        this.keys = List.copyOf(keys);
    }

    boolean trusts(AccessToken token) {
        return keys.stream().anyMatch(key -> key.version() == token.keyVersion());
    }

    /** Takes the time of a signature check unless the token was seen recently. */
    Result verify(String token) {
        String digest = digest(token);
        Verdict verdict;
        synchronized (cache) {
            verdict = cache.get(digest);
        }
        if (verdict == null) {
            verdict = check(token);
            remember(digest, verdict);
        }
        return verdict.at(SteadyClock.SYSTEM.latestMillis());
    }

    private void remember(String digest, Verdict verdict) {
        synchronized (cache) {
            cache.put(digest, verdict);
            if (cache.size() > MAX_CACHED) {
                cache.pollFirstEntry();
            }
        }
    }

    private Verdict check(String token) {
        if (token.length() > MAX_TOKEN_LENGTH) {
            return Verdict.invalid("the token is longer than 16 KiB");
        }
        try {
            SignedJWT jwt = SignedJWT.parse(token);
            for (JwtKey key : keys) {
                if (key.verifies(jwt)) {
                    return checkClaims(JwtClaims.of(jwt), key);
                }
            }
            return new Verdict(UNKNOWN_KEY, Long.MIN_VALUE, Long.MAX_VALUE);
        } catch (LoginRules.Malformed e) {
            return Verdict.invalid("the token's " + e.getMessage());
        } catch (ParseException | RuntimeException e) { // Nimbus throws both on malformed input
            return Verdict.invalid("the token is not a well-formed signed JWT");
        }
    }

    private Verdict checkClaims(JWTClaimsSet claims, JwtKey key) throws LoginRules.Malformed {
        if (!settings.issuer().isEmpty() && !settings.issuer().equals(claims.getIssuer())) {
            return Verdict.invalid("the token's iss is not security.jwt.issuer");
        }
        List<String> audience = claims.getAudience();
        // RFC 7519, section 4.1.3: a token for another service must be refused.
        if (settings.audience().isEmpty()
                ? !audience.isEmpty()
                : !audience.contains(settings.audience())) {
            return Verdict.invalid("the token's aud does not match security.jwt.audience");
        }
        if (!(claims.getClaim(settings.usernameClaim()) instanceof String user)
                || !isUsername(user)) {
            return Verdict.invalid(
                    "the token's " + settings.usernameClaim() + " is missing or not a user name");
        }
        if (claims.getExpirationTime() == null) {
            return Verdict.invalid("the token has no exp");
        }
        Instant expiry = claims.getExpirationTime().toInstant();
        if (expiry.isAfter(MAX_EXPIRY)) {
            return Verdict.invalid("the token's exp is not in seconds");
        }
        long until = expiry.plus(settings.clockSkew()).toEpochMilli();
        long from =
                claims.getNotBeforeTime() == null
                        ? Long.MIN_VALUE
                        : claims.getNotBeforeTime()
                                .toInstant()
                                .minus(settings.clockSkew())
                                .toEpochMilli();
        String rules =
                settings.aclClaim().isEmpty()
                        ? null
                        : LoginRules.ofClaim(claims.getClaim(settings.aclClaim()));
        LoginGrant grant = rules == null ? null : new LoginGrant(LoginMethod.TOKEN, null, rules, 0);
        return new Verdict(
                new Result.Accepted(new AccessToken(user, until, key.version()), grant),
                from,
                until);
    }

    static boolean isUsername(String name) {
        return !name.isEmpty()
                && name.length() <= MAX_USERNAME_LENGTH
                && name.chars().noneMatch(Character::isISOControl)
                && StandardCharsets.UTF_8.newEncoder().canEncode(name);
    }

    private static String digest(String token) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(token.getBytes(StandardCharsets.US_ASCII)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK provides SHA-256", e);
        }
    }
}
