package io.rotamq.tools.client;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command-line options that say how to reach a broker; a picocli mixin. */
public final class EndpointOptions {
    @Parameters(
            paramLabel = "HOST:PORT",
            description = "The broker. The default port is 1883, or 8883 with TLS.")
    private String address = "";

    @Mixin private ConnectionOptions connection = new ConnectionOptions();

    /**
     * Validates the options and reads the files that they name.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public Endpoint endpoint() {
        return endpoint(address);
    }

    /** See {@link ConnectionOptions#tlsContext}. */
    public <T> T tlsContext(ClientTls.Factory<T> factory) {
        return connection.tlsContext(factory);
    }

    /** Like {@link #endpoint()} for another node, with the same TLS settings and login. */
    public Endpoint endpoint(String node) {
        return connection.endpoint(node, ConnectionOptions.hasTlsScheme(address));
    }
}
