package io.rotamq.config.settings;

import io.rotamq.formats.address.Hosts;

/**
 * The address of one listener.
 *
 * @param host the host name or address to bind
 * @param port 0 lets the system pick a free one
 * @param proxyProtocol whether each connection begins with a PROXY protocol header
 */
public record Listener(
        boolean enabled, String host, int port, boolean proxyProtocol, boolean proxyCertificate) {
    public Listener(boolean enabled, String host, int port) {
        this(enabled, host, port, false, false);
    }

    /**
     * Whether only this machine can reach it. Names other than {@code localhost} are not resolved:
     * their address can change, which would expose the broker.
     */
    public boolean isLoopback() {
        return Hosts.isLoopback(host);
    }
}
