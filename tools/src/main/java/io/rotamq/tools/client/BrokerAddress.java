package io.rotamq.tools.client;

import io.rotamq.formats.address.HostAndPort;

/** A broker's host and TCP port. */
public record BrokerAddress(String host, int port) {

    /**
     * Parses {@code HOST}, {@code HOST:PORT} or {@code [IPV6]:PORT}.
     *
     * @throws IllegalArgumentException if the text has another form or the port is out of range
     */
    public static BrokerAddress parse(String text, int defaultPort) {
        HostAndPort parsed = HostAndPort.parse(text, defaultPort);
        return new BrokerAddress(parsed.host(), parsed.port());
    }

    @Override
    public String toString() {
        return new HostAndPort(host, port).toString();
    }
}
