package io.rotamq.formats.address;

import java.net.InetAddress;
import java.util.Optional;

/** Judges a host by its text alone. A name is never resolved: its address can change. */
public final class Hosts {
    private Hosts() {}

    /** Whether it is {@code localhost} or a loopback address. */
    public static boolean isLoopback(String host) {
        return host.equalsIgnoreCase("localhost")
                || literal(host).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    /**
     * Whether an HTTP request's {@code Host} can be that of another site, which has pointed its
     * name at this machine (DNS rebinding). A browser always sends the header, so an empty one is
     * not foreign.
     */
    public static boolean isForeign(String hostHeader) {
        String host = of(hostHeader);
        return !hostHeader.isEmpty() && !isLoopback(host) && literal(host).isEmpty();
    }

    /** The host of {@code host[:port]}, without the brackets of an IPv6 address. */
    public static String of(String authority) {
        if (authority.startsWith("[")) {
            int end = authority.indexOf(']');
            return end < 0 ? "" : authority.substring(1, end);
        }
        int colon = authority.indexOf(':');
        return colon < 0 ? authority : authority.substring(0, colon);
    }

    private static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException name) {
            return Optional.empty();
        }
    }
}
