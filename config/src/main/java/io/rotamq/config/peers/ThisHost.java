package io.rotamq.config.peers;

import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The name and the addresses of a machine, by which it finds itself among the peers. */
public record ThisHost(String name, List<InetAddress> addresses) {

    /** Asks no name server, unless the system is not Linux. */
    public static ThisHost read() {
        return new ThisHost(readName(), readAddresses());
    }

    private static String readName() {
        Path file = Path.of("/proc/sys/kernel/hostname");
        try {
            return Files.exists(file)
                    ? Files.readString(file).strip()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "";
        }
    }

    private static List<InetAddress> readAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** The peer with this host's name, else the only one at its name or address, else its name. */
    String nodeName(List<Peer> peers) {
        return Stream.<Predicate<Peer>>of(
                        peer -> isNamed(peer.name()),
                        peer -> isNamed(peer.host()) || has(peer.host()))
                .map(test -> peers.stream().filter(test).toList())
                .filter(found -> found.size() == 1)
                .map(found -> found.getFirst().name())
                .findFirst()
                .orElse(firstLabel(name));
    }

    private boolean isNamed(String other) {
        return other.equalsIgnoreCase(name)
                || (literal(other).isEmpty()
                        && (firstLabel(other).equalsIgnoreCase(name)
                                || other.equalsIgnoreCase(firstLabel(name))));
    }

    private static String firstLabel(String host) {
        return host.split("\\.", 2)[0];
    }

    /** Whether it is an IP address that this machine can listen on. */
    boolean has(String host) {
        return literal(host)
                .filter(address -> address.isLoopbackAddress() || addresses.contains(address))
                .isPresent();
    }

    static boolean isLoopback(String host) {
        return host.equals("localhost")
                || literal(host).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    private static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException hostName) {
            return Optional.empty();
        }
    }
}
