package io.rotamq.runner.postgres;

import static io.rotamq.tools.client.OptionValues.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One item of the lists {@code host}, {@code hostaddr} and {@code port}.
 *
 * @param host a name, an address or the directory of a Unix socket; empty if none is given
 * @param address where to connect instead of looking the host up
 */
record Server(String host, @Nullable InetAddress address, int port) {
    private static final String LOCALHOST = "localhost";

    /** The defaults of the distributions' builds of libpq, and of PostgreSQL's own. */
    private static final List<String> SOCKET_DIRECTORIES = List.of("/var/run/postgresql", "/tmp");

    /** Throws IllegalArgumentException with a message for the user. */
    static List<Server> listed(Parameters given) {
        List<String> hosts = items(given, Keyword.HOST);
        List<String> addresses = items(given, Keyword.HOSTADDR);
        List<String> ports = items(given, Keyword.PORT);
        int count = Math.max(hosts.size(), addresses.size());
        require(
                hosts.size() == addresses.size()
                        || given.get(Keyword.HOST) == null
                        || given.get(Keyword.HOSTADDR) == null,
                "the database's host and hostaddr must have the same number of items");
        require(
                ports.size() == 1 || ports.size() == count,
                "the database has " + ports.size() + " ports for " + count + " hosts");
        return IntStream.range(0, count)
                .mapToObj(i -> of(item(hosts, i), item(addresses, i), item(ports, i)))
                .toList();
    }

    private static List<String> items(Parameters given, Keyword keyword) {
        return List.of(given.get(keyword, "").split(",", -1));
    }

    private static String item(List<String> items, int index) {
        return items.get(items.size() == 1 ? 0 : index).strip();
    }

    private static Server of(String host, String address, String port) {
        require(
                port.isEmpty() || port.matches("[1-9]\\d{0,4}") && Integer.parseInt(port) <= 65_535,
                "the database's port must be from 1 to 65535");
        require(!host.startsWith("@"), "a database's abstract Unix socket is not supported");
        String name = host.replaceFirst("^\\[(.*)]$", "$1");
        require(
                name.startsWith("/") || name.matches("[\\p{L}\\w.-]*") || literal(name) != null,
                "the database has a malformed host or port");
        InetAddress literal = literal(address);
        require(
                address.isEmpty() || literal != null,
                "the database's hostaddr must be an IP address");
        return new Server(name, literal, port.isEmpty() ? 5432 : Integer.parseInt(port));
    }

    static @Nullable InetAddress literal(String text) {
        try {
            return InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException name) {
            return null;
        }
    }

    /** Looked up for each connection. Without a host: the local socket, or else localhost. */
    List<SocketAddress> resolve() throws UnknownHostException {
        if (address != null) {
            return List.of(new InetSocketAddress(address, port));
        }
        String name =
                host.isEmpty()
                        ? SOCKET_DIRECTORIES.stream()
                                .filter(directory -> Files.exists(socket(directory)))
                                .findFirst()
                                .orElse(LOCALHOST)
                        : host;
        if (name.startsWith("/")) {
            return List.of(UnixDomainSocketAddress.of(socket(name)));
        }
        return Stream.of(InetAddress.getAllByName(name))
                .<SocketAddress>map(each -> new InetSocketAddress(each, port))
                .toList();
    }

    private Path socket(String directory) {
        return Path.of(directory, ".s.PGSQL." + port);
    }

    /** What the password file, Kerberos and messages call it. */
    String name() {
        if (host.isEmpty()) {
            return address == null ? LOCALHOST : address.getHostAddress();
        }
        return host.equals(SOCKET_DIRECTORIES.getFirst()) ? LOCALHOST : host;
    }

    /** As in a URL. */
    @Override
    public String toString() {
        String name = host.isEmpty() ? name() : host;
        if (name.startsWith("/")) {
            return URLEncoder.encode(name, UTF_8) + ":" + port;
        }
        return (name.contains(":") ? "[" + name + "]" : name) + ":" + port;
    }
}
