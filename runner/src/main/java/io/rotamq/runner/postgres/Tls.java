package io.rotamq.runner.postgres;

import static io.rotamq.tools.client.OptionValues.require;

import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.postgresql.core.SocketFactoryFactory;
import org.postgresql.util.PSQLException;

/** Encrypts a connection as {@code sslmode} and its companions say. Thread-safe. */
final class Tls {
    private static final int SSL_REQUEST = 80_877_103;
    private static final String ALPN = "postgresql";
    private static final List<String> VERSIONS = List.of("TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3");

    private final Parameters given;
    private final String mode;
    private final boolean direct;
    private final List<String> versions;

    /** Throws IllegalArgumentException with a message for the user. */
    Tls(Parameters given) {
        this.given = given;
        boolean system = given.is(Keyword.SSLROOTCERT, Trust.SYSTEM);
        mode = given.get(Keyword.SSLMODE, system ? "verify-full" : "prefer");
        require(
                !system || mode.equals("verify-full"),
                "with sslrootcert=system, the database's sslmode must be verify-full, since anyone"
                        + " can get a certificate from a public CA");
        direct = given.is(Keyword.SSLNEGOTIATION, "direct");
        require(
                !direct || isRequired(),
                "with sslnegotiation=direct, the database's sslmode must be require or stronger");
        int min = version(Keyword.SSL_MIN_PROTOCOL_VERSION, "TLSv1.2");
        int max = version(Keyword.SSL_MAX_PROTOCOL_VERSION, VERSIONS.getLast());
        require(
                min <= max,
                "the database's ssl_min_protocol_version is above its ssl_max_protocol_version");
        versions = VERSIONS.subList(min, max + 1);
    }

    private int version(Keyword keyword, String otherwise) {
        String wanted = given.get(keyword, otherwise);
        return IntStream.range(0, VERSIONS.size())
                .filter(i -> VERSIONS.get(i).equalsIgnoreCase(wanted))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "the database's %s must be one of %s"
                                        .formatted(keyword.key(), String.join(", ", VERSIONS))));
    }

    boolean isRequired() {
        return mode.equals("require") || mode.startsWith("verify");
    }

    /** Whether to ask for TLS in the first attempt and, if that fails, in the second. */
    List<Boolean> attempts() {
        return switch (mode) {
            case "disable" -> List.of(false);
            case "allow" -> List.of(false, true);
            case "prefer" -> List.of(true, false);
            default -> List.of(true);
        };
    }

    /**
     * Returns the same socket if the server has no TLS and the mode permits that.
     *
     * @throws SSLException if the server is not the one that the parameters ask for
     */
    Socket secure(Socket plain, Server server) throws IOException {
        if (!direct && !isOffered(plain)) {
            if (isRequired()) {
                throw new SSLException("the server does not support TLS, and sslmode is " + mode);
            }
            return plain;
        }
        SSLSocket socket =
                (SSLSocket) factory().createSocket(plain, server.name(), server.port(), true);
        SSLParameters options = socket.getSSLParameters();
        options.setProtocols(versions.toArray(String[]::new));
        options.setApplicationProtocols(new String[] {ALPN});
        options.setServerNames(serverNames(server.host()));
        socket.setSSLParameters(options);
        try {
            socket.startHandshake();
        } catch (SSLException e) {
            throw explained(e);
        }
        if (direct && !ALPN.equals(socket.getApplicationProtocol())) {
            throw new SSLException("the server does not support sslnegotiation=direct");
        }
        if (mode.equals("verify-full")) {
            verifyName(socket, server.host());
        }
        return socket;
    }

    /** Reads one byte only: anything behind it was not encrypted, and must fail the handshake. */
    private static boolean isOffered(Socket plain) throws IOException {
        plain.getOutputStream().write(ByteBuffer.allocate(8).putInt(8).putInt(SSL_REQUEST).array());
        return switch (plain.getInputStream().read()) {
            case 'S' -> true;
            case 'N' -> false;
            case -1 -> throw new EOFException("the server closed the connection");
            default -> throw new IOException("the server did not answer as PostgreSQL does");
        };
    }

    private SSLSocketFactory factory() throws SSLException {
        try {
            if (given.ofDriver().containsKey("sslfactory")) {
                return ofDriver();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    ClientKey.managers(given),
                    Trust.managers(given, mode.startsWith("verify")),
                    null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException | PSQLException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    /** A class that the URL names decides whom to trust. */
    private SSLSocketFactory ofDriver() throws PSQLException {
        Properties properties = new Properties();
        properties.putAll(given.ofDriver());
        properties.put("sslmode", mode);
        for (Keyword each :
                List.of(
                        Keyword.SSLROOTCERT,
                        Keyword.SSLCERT,
                        Keyword.SSLKEY,
                        Keyword.SSLPASSWORD)) {
            if (given.get(each) != null) {
                properties.put(each.key(), given.get(each, ""));
            }
        }
        return SocketFactoryFactory.getSslSocketFactory(properties);
    }

    private List<SNIServerName> serverNames(String host) {
        if (!given.get(Keyword.SSLSNI, "1").startsWith("1") || Server.literal(host) != null) {
            return List.of();
        }
        try {
            return List.of(new SNIHostName(host));
        } catch (IllegalArgumentException noDnsName) {
            return List.of();
        }
    }

    /** The JDK's own message for an untrusted certificate is a row of class names. */
    private static SSLException explained(SSLException failure) {
        Throwable last = failure;
        while (last.getCause() != null) {
            last = last.getCause();
        }
        return new SSLException(
                (failure.getCause() instanceof GeneralSecurityException
                                ? "the server's certificate is not trusted: "
                                : "the TLS handshake failed: ")
                        + last.getMessage(),
                failure);
    }

    private static void verifyName(SSLSocket socket, String host) throws SSLException {
        if (host.isEmpty()) {
            throw new SSLException("sslmode=verify-full needs a host");
        }
        try {
            HostNames.verify(host, (X509Certificate) socket.getSession().getPeerCertificates()[0]);
        } catch (GeneralSecurityException e) {
            throw new SSLException("the server's certificate is malformed", e);
        }
    }
}
