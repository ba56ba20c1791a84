package io.rotamq.runner.postgres;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.net.UnixDomainSocketAddress;
import java.util.Map;
import java.util.Properties;
import javax.net.SocketFactory;
import jdk.net.ExtendedSocketOptions;
import org.postgresql.core.SocketFactoryFactory;
import org.postgresql.util.PSQLException;

/** Opens a socket to one address of a server. Thread-safe. */
final class Sockets {
    /** libpq waits for ever, but a frozen server accepts the connection and never answers. */
    private static final int ANSWER_SECONDS = 30;

    private static final int CONNECT_SECONDS = 10;
    private static final int MAX_SECONDS = Integer.MAX_VALUE / 1000;

    private final Parameters given;
    private final Tls tls;
    private final SocketFactory factory;
    private final int connectSeconds;
    private final int answerSeconds;
    private final Map<SocketOption<Integer>, Integer> keepAlive;

    /** Throws IllegalArgumentException with a message for the user. */
    Sockets(Parameters given, Tls tls) {
        this.given = given;
        this.tls = tls;
        connectSeconds = seconds(CONNECT_SECONDS);
        answerSeconds = seconds(ANSWER_SECONDS);
        keepAlive =
                Map.of(
                        ExtendedSocketOptions.TCP_KEEPIDLE,
                        given.number(Keyword.KEEPALIVES_IDLE, 0),
                        ExtendedSocketOptions.TCP_KEEPINTERVAL,
                        given.number(Keyword.KEEPALIVES_INTERVAL, 0),
                        ExtendedSocketOptions.TCP_KEEPCOUNT,
                        given.number(Keyword.KEEPALIVES_COUNT, 0));
        Properties properties = new Properties();
        properties.putAll(given.ofDriver());
        try {
            factory = SocketFactoryFactory.getSocketFactory(properties);
        } catch (PSQLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private int seconds(int otherwise) {
        return Math.clamp(given.number(Keyword.CONNECT_TIMEOUT, otherwise), 0, MAX_SECONDS);
    }

    /** How long the server may be silent before the login is complete; 0 for ever. */
    int answerSeconds() {
        return answerSeconds;
    }

    /** An SSLSocket if it is encrypted. */
    Socket open(Server server, SocketAddress address, boolean encrypt) throws IOException {
        Socket socket =
                address instanceof UnixDomainSocketAddress path
                        ? new UnixSocket(path)
                        : factory.createSocket();
        try {
            if (socket instanceof UnixSocket local) {
                checkPeer(local);
            } else {
                connect(socket, address);
            }
            socket.setSoTimeout(answerSeconds * 1000);
            return encrypt ? tls.secure(socket, server) : socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private void checkPeer(UnixSocket socket) throws IOException {
        String wanted = given.get(Keyword.REQUIREPEER);
        if (wanted != null && !wanted.equals(socket.peer())) {
            throw new IOException(
                    "requirepeer is " + wanted + ", but the server runs as " + socket.peer());
        }
    }

    private void connect(Socket socket, SocketAddress address) throws IOException {
        if (!socket.isConnected()) {
            String local = given.ofDriver().get("localSocketAddress");
            if (local != null) {
                socket.bind(new InetSocketAddress(local, 0));
            }
            socket.connect(address, connectSeconds * 1000);
        }
        socket.setTcpNoDelay(true);
        for (Map.Entry<SocketOption<Integer>, Integer> option : keepAlive.entrySet()) {
            if (option.getValue() > 0) {
                socket.setOption(option.getKey(), option.getValue());
            }
        }
    }
}
