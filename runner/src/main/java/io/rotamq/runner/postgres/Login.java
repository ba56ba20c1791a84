package io.rotamq.runner.postgres;

import java.io.IOException;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.AuthMethod;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.util.HostSpec;
import org.postgresql.util.PSQLException;

/** Has the driver log in over a socket that is open. Thread-safe. */
final class Login {
    private static final String REJECTED = "08004";

    private final Parameters given;
    private final Startup startup;
    private final Properties common = new Properties();
    private final int networkTimeoutMillis;

    /** Throws IllegalArgumentException with a message for the user. */
    Login(Parameters given, int answerSeconds) {
        this.given = given;
        startup = new Startup(given.environment());
        // Puts the application's name into the startup message.
        common.put("assumeMinServerVersion", "9.0");
        common.putAll(given.ofDriver());
        common.putAll(Limitations.FIXED);
        common.put("user", given.user());
        common.put("PGDBNAME", given.database());
        common.put(
                "ApplicationName",
                given.get(
                        Keyword.APPLICATION_NAME,
                        given.get(Keyword.FALLBACK_APPLICATION_NAME, "rotamq")));
        common.put("tcpKeepAlive", String.valueOf(given.number(Keyword.KEEPALIVES, 1) != 0));
        pass(Keyword.OPTIONS, "options");
        pass(Keyword.REQUIRE_AUTH, "requireAuth");
        pass(Keyword.KRBSRVNAME, "kerberosServerName");
        pass(Keyword.GSSLIB, "gsslib");
        // The choice of the server and its encryption are done by then.
        common.put("targetServerType", "any");
        common.put("sslmode", "disable");
        common.put("gssEncMode", "disable");
        String limit = common.getProperty("socketTimeout", "0");
        try {
            networkTimeoutMillis = Math.multiplyExact(Integer.parseUnsignedInt(limit), 1000);
            AuthMethod.parseRequireAuth(given.get(Keyword.REQUIRE_AUTH));
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException("the database's socketTimeout must be seconds", e);
        } catch (PSQLException e) {
            throw new IllegalArgumentException("the database's require_auth: " + e.getMessage(), e);
        }
        common.put("socketTimeout", String.valueOf(answerSeconds));
    }

    private void pass(Keyword keyword, String property) {
        String value = given.get(keyword);
        if (value != null) {
            common.put(property, value);
        }
    }

    /**
     * Closes the socket if it fails.
     *
     * @param another opens a socket like the first, for a request to cancel a statement
     * @param password null for that of the parameters or of the password file
     */
    Connection over(
            Socket socket,
            DriverSocketFactory.Source another,
            Server server,
            @Nullable String password)
            throws SQLException, IOException {
        try {
            Properties properties = properties(socket instanceof SSLSocket, server, password);
            AtomicReference<@Nullable Socket> unused = new AtomicReference<>(socket);
            DriverSocketFactory.install(
                    properties,
                    () -> {
                        Socket first = unused.getAndSet(null);
                        return new DriverSocket(first == null ? another.open() : first, startup);
                    });
            // Not through DriverManager, which would consult the files again by other rules.
            Connection connection =
                    new PgConnection(
                            new HostSpec[] {new HostSpec(server.name(), server.port())},
                            properties,
                            "jdbc:postgresql://" + server + "/");
            checkCertificateWasSent(socket, connection);
            connection.setNetworkTimeout(Runnable::run, networkTimeoutMillis);
            return connection;
        } catch (SQLException | IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private Properties properties(boolean encrypted, Server server, @Nullable String password)
            throws SQLException, IOException {
        String binding = given.get(Keyword.CHANNEL_BINDING, "prefer");
        if (binding.equals("require") && !encrypted) {
            throw new SQLException("channel_binding=require needs a connection with TLS", REJECTED);
        }
        Properties properties = new Properties();
        properties.putAll(common);
        properties.put("channelBinding", encrypted ? binding : "disable");
        String secret = password != null ? password : passwordFor(server);
        if (secret != null) {
            properties.put("password", secret);
        }
        return properties;
    }

    private @Nullable String passwordFor(Server server) throws IOException {
        String password = given.get(Keyword.PASSWORD);
        return password != null
                ? password
                : PasswordFile.find(
                        given.file(Keyword.PASSFILE, PasswordFile.DEFAULT),
                        List.of(
                                server.name(),
                                String.valueOf(server.port()),
                                given.database(),
                                given.user()));
    }

    private void checkCertificateWasSent(Socket socket, Connection connection) throws SQLException {
        if (given.is(Keyword.SSLCERTMODE, "require")
                && !(socket instanceof SSLSocket tls
                        && tls.getSession().getLocalCertificates() != null)) {
            connection.close();
            throw new SQLException(
                    "sslcertmode is require, but the login was without a certificate", REJECTED);
        }
    }
}
