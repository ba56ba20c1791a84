package io.rotamq.server.api.access;

import io.rotamq.api.ApiException;
import io.rotamq.api.Caller;
import io.rotamq.api.Role;
import io.rotamq.api.Route;
import io.rotamq.server.digest.FileInUse;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may call a route. Immutable.
 *
 * <p>With a tokens file, even an empty one, only the token counts: browsers never attach a bearer
 * token by themselves. Without one, any page in a local browser could reach the port, so DNS
 * rebinding is refused by its Host and a cross-site request by its Origin.
 */
public final class AccessPolicy {
    private final String host;
    private final String scheme;
    private final @Nullable AdminTokens tokens;

    /** A request's source address and headers; an absent header is empty. */
    public record Source(InetAddress address, String host, String origin, String authorization) {}

    /**
     * @param host the configured name or address of the admin port
     * @throws IOException if the tokens file is unusable
     */
    public AccessPolicy(String host, boolean tls, @Nullable Path tokensFile) throws IOException {
        this.host = host;
        this.scheme = tls ? "https://" : "http://";
        this.tokens = tokensFile == null ? null : new AdminTokens(tokensFile);
    }

    public FileInUse tokensInUse() {
        return tokens == null ? FileInUse.NONE : tokens.inUse();
    }

    /** Returns the caller, or refuses with 401 or 403. */
    public Caller authorize(Route route, Source source) throws ApiException {
        if (tokens == null) {
            guard(route.exposure(), source);
            return new Caller("", Role.ADMIN);
        }
        Role role = route.role();
        if (role == null) {
            return new Caller("", Role.VIEWER);
        }
        String[] words = source.authorization().strip().split("\\s+", 2);
        if (words.length < 2 || !words[0].equalsIgnoreCase("Bearer")) {
            throw new ApiException(401, "a token is required, as Authorization: Bearer TOKEN");
        }
        Caller caller = tokens.find(words[1]);
        if (caller == null) {
            throw new ApiException(401, "the token is unknown or revoked");
        }
        caller.require(role);
        return caller;
    }

    private void guard(Route.Exposure exposure, Source source) throws ApiException {
        if (exposure == Route.Exposure.ANYONE) {
            return;
        }
        if (exposure == Route.Exposure.LOOPBACK && !source.address().isLoopbackAddress()) {
            throw ApiException.forbidden(
                    "without tokens this is served only on loopback; run rotamq token create and"
                            + " set admin.tokens-file");
        }
        if (!isOurs(hostOf(source.host()))) {
            throw ApiException.forbidden(
                    "Host: \""
                            + source.host()
                            + "\" is not this broker; allowed: its IP address, localhost or the"
                            + " name in admin.host");
        }
        if (!source.origin().isEmpty()
                && !source.origin().equalsIgnoreCase(scheme + source.host())) {
            throw ApiException.forbidden(
                    "Origin: \"" + source.origin() + "\" may not change anything here");
        }
    }

    private boolean isOurs(String name) {
        return name.equalsIgnoreCase("localhost") || name.equalsIgnoreCase(host) || isAddress(name);
    }

    private static boolean isAddress(String name) {
        try {
            InetAddress.ofLiteral(name);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Without the port, and without the brackets of an IPv6 address. */
    private static String hostOf(String authority) {
        if (authority.startsWith("[")) {
            int end = authority.indexOf(']');
            return end < 0 ? "" : authority.substring(1, end);
        }
        int colon = authority.indexOf(':');
        return colon < 0 ? authority : authority.substring(0, colon);
    }
}
