package io.rotamq.formats.address;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry of {@code cluster.peers}.
 *
 * @param host a name in lower case, or an IP address without brackets
 * @param port the first of its eight ports
 */
public record Peer(String name, String host, int port) {
    public static final int DEFAULT_PORT = 7883;
    public static final int PORTS = 8;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Pattern ADDRESS =
            Pattern.compile("(?:\\[([\\p{XDigit}:.]+)]|([^:\\[\\]]*))(?::(\\d{1,5}))?");
    private static final Pattern HOST_NAME =
            Pattern.compile(
                    "(?=.{1,253}$)([a-z0-9]([a-z0-9-]*[a-z0-9])?\\.)*[a-z]([a-z0-9-]*[a-z0-9])?");

    /** What listens on a peer's ports. */
    public enum Port {
        LINK(0),
        RAFT(1),
        ETCD_CLIENT(2),
        ETCD_PEER(3),
        SUPERVISOR(4),
        /** The first of three, for the links of adopted nodes. */
        ADOPTION(5);

        private final int offset;

        Port(int offset) {
            this.offset = offset;
        }

        public int from(int first) {
            return first + offset;
        }
    }

    /**
     * Parses {@code NAME=HOST[:PORT]} entries, separated by commas.
     *
     * @throws IllegalArgumentException with a message for the operator
     */
    public static List<Peer> parseAll(String text) {
        List<Peer> peers = new ArrayList<>();
        for (String entry : text.split(",", -1)) {
            if (!entry.isBlank()) {
                Peer peer = parse(entry.strip());
                peers.forEach(peer::requireDistinct);
                peers.add(peer);
            }
        }
        return List.copyOf(peers);
    }

    /** Parses one entry, and fails as {@link #parseAll} does. */
    public static Peer parse(String entry) {
        String[] parts = entry.split("\\s*=\\s*", 2);
        Matcher address = ADDRESS.matcher(parts[parts.length - 1]);
        if (parts.length < 2 || !address.matches()) {
            throw invalid(entry, "expected NAME=HOST[:PORT], with an IPv6 address in brackets");
        }
        if (!NAME.matcher(parts[0]).matches()) {
            throw invalid(
                    entry, "a name has up to 64 letters, digits, dots, dashes and underscores");
        }
        String host =
                (address.group(1) == null ? address.group(2) : address.group(1))
                        .toLowerCase(Locale.ROOT);
        if (!isHost(host)) {
            throw invalid(
                    entry, "expected the host name or IP address at which the others reach it");
        }
        int port = address.group(3) == null ? DEFAULT_PORT : Integer.parseInt(address.group(3));
        if (port < 1 || port + PORTS > 0x10000) {
            throw invalid(entry, "the first port is from 1 to " + (0x10000 - PORTS));
        }
        return new Peer(parts[0], host, port);
    }

    /** Whether a certificate can name it: a host name in lower case, or one machine's address. */
    public static boolean isHost(String host) {
        try {
            return !InetAddress.ofLiteral(host).isAnyLocalAddress()
                    && host.matches("(0|[1-9]\\d*)(\\.(0|[1-9]\\d*)){3}|.*:.*");
        } catch (IllegalArgumentException notAnAddress) {
            return HOST_NAME.matcher(host).matches();
        }
    }

    private void requireDistinct(Peer other) {
        if (name.equals(other.name)) {
            throw new IllegalArgumentException("two peers are named " + name);
        }
        if (host.equals(other.host) && Math.abs(port - other.port) < PORTS) {
            throw new IllegalArgumentException(
                    "%s and %s share a host, and each needs %d ports: write %2$s=%s"
                            .formatted(other.name, name, PORTS, address(other.port + 10)));
        }
    }

    private static IllegalArgumentException invalid(String entry, String problem) {
        return new IllegalArgumentException(
                "\"" + entry.replaceAll("\\p{Cntrl}", "?") + "\": " + problem);
    }

    public int port(Port which) {
        return which.from(port);
    }

    /** As {@code host:port}. */
    public String address(Port which) {
        return address(port(which));
    }

    private String address(int number) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + number;
    }

    public String url(Port which) {
        return "https://" + address(which);
    }

    /** As it is written in {@code cluster.peers}. */
    @Override
    public String toString() {
        return name + "=" + address(port);
    }
}
