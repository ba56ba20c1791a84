package io.rotamq.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One end of a loopback connection, as the kernel lists it. */
public record TcpSocket(String inode, long unacknowledgedBytes, long unreadBytes) {
    /** May be empty for an open socket, since the kernel's list is no snapshot. */
    public static Optional<TcpSocket> of(Socket socket) {
        return find(socket.getLocalPort(), socket.getPort());
    }

    /** The same for the other end. */
    public static Optional<TcpSocket> peerOf(Socket socket) {
        return find(socket.getPort(), socket.getLocalPort());
    }

    private static Optional<TcpSocket> find(int localPort, int remotePort) {
        String local = ":%04X".formatted(localPort);
        String remote = ":%04X".formatted(remotePort);
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            try (Stream<String> lines = Files.lines(Path.of(table))) {
                Optional<TcpSocket> found =
                        lines.map(line -> line.strip().split("\\s+"))
                                .filter(f -> f[1].endsWith(local) && f[2].endsWith(remote))
                                .map(TcpSocket::parse)
                                .findFirst();
                if (found.isPresent()) {
                    return found;
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Optional.empty();
    }

    private static TcpSocket parse(String[] fields) {
        String[] queues = fields[4].split(":", 2);
        return new TcpSocket(
                fields[9], Long.parseLong(queues[0], 16), Long.parseLong(queues[1], 16));
    }
}
