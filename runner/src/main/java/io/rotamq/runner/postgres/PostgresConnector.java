package io.rotamq.runner.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to the database that a URL names. Like libpq, it tries each address of each
 * host until one answers, and stops at a server that refuses the login. Thread-safe.
 */
public final class PostgresConnector {
    private static final String UNABLE_TO_CONNECT = "08001";
    private static final String CANNOT_CONNECT_NOW = "57P03";

    /** Its warnings would repeat what the exceptions say, in another format. */
    private static final Logger DRIVER_LOG = Logger.getLogger("org.postgresql");

    private final Parameters given;
    private final List<Server> servers;
    private final List<SessionKind> kinds;
    private final Tls tls;
    private final Sockets sockets;
    private final Login login;

    /** Connects to nothing yet. Throws IllegalArgumentException with a message for the user. */
    public PostgresConnector(String url, Map<String, String> variables) {
        DRIVER_LOG.setLevel(Level.OFF);
        given = Parameters.read(url, new Environment(variables));
        Limitations.refuse(given);
        servers = Server.listed(given);
        kinds = SessionKind.wanted(given);
        tls = new Tls(given);
        sockets = new Sockets(given, tls);
        login = new Login(given, sockets.answerSeconds());
    }

    public static boolean accepts(String url) {
        return ConnectionUrl.matches(url);
    }

    /** The JDBC URL of the hosts and the database, without a login or parameters. */
    public String url() {
        return servers.stream()
                        .map(Server::toString)
                        .collect(Collectors.joining(",", "jdbc:postgresql://", "/"))
                + URLEncoder.encode(given.database(), UTF_8);
    }

    /** What the user should know about parameters that are accepted but not honoured. */
    public List<String> warnings() {
        return Limitations.warnings(given);
    }

    /**
     * Reads the password file, the keys and the certificates anew.
     *
     * @param password replaces any other
     */
    public Connection connect(@Nullable String password) throws SQLException {
        Attempt attempt = new Attempt(password);
        for (SessionKind kind : kinds) {
            for (Server server : inOrder(servers)) {
                Connection connection = attempt.connect(server, kind);
                if (connection != null) {
                    return connection;
                }
            }
        }
        throw attempt.failure();
    }

    private <T> List<T> inOrder(List<T> items) {
        List<T> order = new ArrayList<>(items);
        if (given.is(Keyword.LOAD_BALANCE_HOSTS, "random")) {
            Collections.shuffle(order);
        }
        return order;
    }

    /** One call of {@link #connect}, with what has gone wrong so far. */
    private final class Attempt {
        private final @Nullable String password;
        private final Set<String> causes = new LinkedHashSet<>();
        private String state = UNABLE_TO_CONNECT;

        Attempt(@Nullable String password) {
            this.password = password;
        }

        /** Null if the next server should be tried. */
        @Nullable Connection connect(Server server, SessionKind kind) throws SQLException {
            try {
                for (SocketAddress address : inOrder(server.resolve())) {
                    Connection connection = connect(server, address);
                    if (connection != null) {
                        return ifMatching(connection, server, kind);
                    }
                }
            } catch (UnknownHostException e) {
                note(server, "cannot look up " + e.getMessage());
            }
            return null;
        }

        private @Nullable Connection connect(Server server, SocketAddress address)
                throws SQLException {
            boolean local = address instanceof UnixDomainSocketAddress;
            for (boolean encrypt : local ? List.of(false) : tls.attempts()) {
                boolean declined = false;
                try {
                    Socket socket = sockets.open(server, address, encrypt);
                    boolean encrypted = socket instanceof SSLSocket;
                    declined = encrypt && !encrypted;
                    return login.over(
                            socket,
                            () -> sockets.open(server, address, encrypted),
                            server,
                            password);
                } catch (IOException | SQLException e) {
                    if (!isRefusal(server, e)) {
                        return null;
                    }
                }
                if (declined) {
                    break; // that was the attempt without TLS already
                }
            }
            throw failure();
        }

        /** Notes the failure. A server that is down or starting has not refused. */
        private boolean isRefusal(Server server, Exception failure) {
            if (failure instanceof SQLException refusal
                    && !(refusal.getCause() instanceof IOException)) {
                state = String.valueOf(refusal.getSQLState());
                note(server, String.valueOf(refusal.getMessage()));
                return !state.equals(CANNOT_CONNECT_NOW);
            }
            Throwable cause = failure instanceof SQLException ? failure.getCause() : failure;
            String message = cause == null ? null : cause.getMessage();
            note(server, message == null ? "the server closed the connection" : message);
            return cause instanceof SSLException;
        }

        private @Nullable Connection ifMatching(
                Connection connection, Server server, SessionKind kind) throws SQLException {
            try {
                if (kind.matches(connection)) {
                    return connection;
                }
                note(server, kind.mismatch());
            } catch (SQLException e) {
                note(server, String.valueOf(e.getMessage()));
            }
            connection.close();
            return null;
        }

        private void note(Server server, String cause) {
            causes.add(servers.size() > 1 ? server + ": " + cause : cause);
        }

        SQLException failure() {
            return new SQLException("cannot connect: " + String.join("; ", causes), state);
        }
    }
}
