package io.rotamq.runner.postgres;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Objects;
import java.util.Properties;
import javax.net.SocketFactory;

/** Hands open sockets to the driver, which creates this class by its name. */
public final class DriverSocketFactory extends SocketFactory {
    private static final String PROPERTY = Source.class.getName();

    private final Source source;

    /** Opens the socket of a session, and later one for each request to cancel its statement. */
    interface Source {
        Socket open() throws IOException;
    }

    public DriverSocketFactory(Properties properties) {
        source = (Source) Objects.requireNonNull(properties.get(PROPERTY));
    }

    static void install(Properties properties, Source source) {
        properties.put("socketFactory", DriverSocketFactory.class.getName());
        properties.put(PROPERTY, source);
    }

    @Override
    public Socket createSocket() throws IOException {
        return source.open();
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
            throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
            throws IOException {
        return createSocket();
    }
}
