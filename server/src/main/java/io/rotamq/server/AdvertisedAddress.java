package io.rotamq.server;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The address that peers are told to connect to. A wildcard would lead each peer to itself. */
final class AdvertisedAddress {
    private static final Logger LOG = LoggerFactory.getLogger(AdvertisedAddress.class);

    private AdvertisedAddress() {}

    /**
     * The addresses of the interfaces that are up; bridges and tunnels, created later, come last.
     */
    static List<InetAddress> localAddresses() {
        List<InetAddress> addresses = new ArrayList<>();
        try {
            List<NetworkInterface> all =
                    NetworkInterface.networkInterfaces()
                            .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                            .toList();
            for (NetworkInterface each : all) {
                if (each.isUp()) {
                    each.inetAddresses().forEach(addresses::add);
                }
            }
        } catch (SocketException e) {
            LOG.warn("cannot list the network interfaces: {}", e.getMessage());
        }
        return addresses;
    }

    /**
     * The address as {@code host:port}.
     *
     * @param configured a host, with or without a port; an IPv6 address without one is in brackets
     * @param port that the link listens on
     * @param local what may replace a wildcard, best first
     */
    static String of(String configured, int port, List<InetAddress> local) {
        int colon = configured.lastIndexOf(':');
        boolean hasPort = colon > 0 && !configured.endsWith("]") && !isWildcard(configured);
        String host = hasPort ? configured.substring(0, colon) : configured;
        String suffix = hasPort ? configured.substring(colon) : ":" + port;
        if (!isWildcard(host)) {
            return host + suffix;
        }
        InetAddress chosen =
                local.stream()
                        .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
                        .min(Comparator.comparing(Inet6Address.class::isInstance))
                        .orElse(InetAddress.getLoopbackAddress());
        // An IPv6 zone means nothing on another machine.
        String address = chosen.getHostAddress().replaceFirst("%.*", "") + suffix;
        LOG.warn(
                "Advertising {} instead of {}; set cluster.link.advertise if other nodes cannot"
                        + " reach it",
                address,
                host);
        return address;
    }

    private static boolean isWildcard(String host) {
        try {
            return InetAddress.ofLiteral(host).isAnyLocalAddress();
        } catch (IllegalArgumentException hostName) {
            return false;
        }
    }
}
