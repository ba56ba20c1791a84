package io.rotamq.commands.connection;

import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.peers.Authorities;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.Listener;
import io.rotamq.config.settings.TlsSettings;
import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The admin ports that a configuration file describes. */
public record ConfiguredPorts(Path file, Configuration configuration) {

    public static ConfiguredPorts read(Path file, Map<String, String> environment)
            throws ConfigurationException {
        return new ConfiguredPorts(
                file, ConfigurationReader.read(file, environment, List.of()).configuration());
    }

    /** The CA from which the nodes issue their admin port's certificate, if they do. */
    public @Nullable Path authority() {
        TlsSettings tls = configuration.node().adminAccess().tls();
        Authorities.Authority clients = configuration.authorities().clients();
        return tls != null && clients != null && clients.issued().equals(tls.certificate())
                ? clients.certificate()
                : null;
    }

    /**
     * This machine's, or the peers' if it is none of them. A node asks only itself, because a
     * command such as {@code backup} acts on the machine that answers.
     */
    public List<URI> addresses() throws IOException {
        Listener admin = configuration.admin();
        if (!admin.enabled() || admin.port() == 0) {
            throw new IOException(file + ": there is no fixed admin port; give it with --admin");
        }
        List<String> hosts = new ArrayList<>();
        switch (admin.host()) {
            case "0.0.0.0" -> hosts.add("127.0.0.1");
            case "::" -> hosts.add("::1");
            default -> {
                return List.of(address(admin.host()));
            }
        }
        List<String> peers =
                configuration.cluster().peers().listed().stream().map(Peer::host).toList();
        if (peers.stream().noneMatch(ConfiguredPorts::isThisMachine)) {
            // Loopback stays first, for a node that its peers reach through address translation.
            hosts.addAll(peers);
        }
        return hosts.stream().distinct().map(this::address).toList();
    }

    private URI address(String host) {
        return URI.create(
                "%s://%s:%d"
                        .formatted(
                                configuration.node().adminAccess().tls() == null ? "http" : "https",
                                host.contains(":") ? "[" + host + "]" : host,
                                configuration.admin().port()));
    }

    private static boolean isThisMachine(String host) {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(host)) != null;
        } catch (IOException unknown) {
            return false;
        }
    }
}
