package io.rotamq.server.listener;

import io.rotamq.formats.address.Hosts;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * Decides which web pages may open a WebSocket. A browser lets any page connect anywhere, also to
 * loopback, and presents the user's client certificate for it. So a page of another site must be
 * listed, unless it needs a password or token of its own to log in. Thread-safe.
 *
 * @param listed in lower case; {@code *} stands for all
 * @param acceptsAnonymous whether a client can now connect without a login
 */
public record OriginPolicy(List<String> listed, BooleanSupplier acceptsAnonymous) {
    static final OriginPolicy LOCAL = new OriginPolicy(List.of(), () -> true);

    /**
     * What an upgrade request shows of its sender; an absent header is empty.
     *
     * @param certified whether the connection has a client certificate
     */
    record Request(String origin, String host, String userAgent, boolean certified) {}

    boolean admits(Request request) {
        String origin = request.origin().toLowerCase(Locale.ROOT);
        if (origin.isEmpty() || listed.contains(origin) || listed.contains("*")) {
            return true;
        }
        // The origin "null" has no host, and any page can take it by a sandboxed frame.
        int scheme = origin.indexOf("://");
        String host = scheme < 0 ? "" : Hosts.of(origin.substring(scheme + "://".length()));
        boolean local = Hosts.isLoopback(host) || origin.equals("file://");
        return local
                || isLibrary(host, request)
                || !(request.certified() || acceptsAnonymous.getAsBoolean());
    }

    /**
     * Paho and others give the broker itself as their origin. So does a page after DNS rebinding,
     * but it cannot make its browser leave out the User-Agent.
     */
    private static boolean isLibrary(String originHost, Request request) {
        return request.userAgent().isEmpty()
                && !originHost.isEmpty()
                && originHost.equalsIgnoreCase(Hosts.of(request.host()));
    }
}
