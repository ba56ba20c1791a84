package io.rotamq.config.peers;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.formats.address.Peer;
import io.rotamq.formats.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The CAs from which a node issues its own certificates.
 *
 * <p>Every node holds their keys, so that one folder serves all nodes and they renew without an
 * operator.
 *
 * @param cluster signs nodes; null for none
 * @param clients signs the listeners and devices; null for none
 * @param hosts further names of the listeners
 * @param validity of the certificates that the node issues to itself
 */
public record Authorities(
        @Nullable Authority cluster,
        @Nullable Authority clients,
        List<String> hosts,
        Duration validity) {

    /**
     * The PEM files of one CA.
     *
     * @param issued the node's own key and certificate from it, in one file to be replaced at once
     */
    public record Authority(Path certificate, Path privateKey, Path issued) {
        /** The CA that signs the node's own certificate: of two, the old one, which all trust. */
        public CertificateAuthority read() throws IOException {
            return CertificateAuthority.read(certificate, privateKey);
        }

        /**
         * The CA that signs devices: of two, the one that will remain, so that a device is updated
         * once. Cross-signing would not work, since the roots of {@code init} allow no
         * intermediate.
         */
        public CertificateAuthority readNewest() throws IOException {
            return CertificateAuthority.readAll(certificate, privateKey).getLast();
        }
    }

    public static final Setting<Optional<Path>> CLUSTER_CERTIFICATE =
            Setting.of(
                    "cluster.ca.certificate",
                    ValueTypes.file(),
                    "",
                    "The PEM file of the CA from which this node issues and renews its own"
                            + " certificate, for mutual TLS with other nodes.");
    public static final Setting<Optional<Path>> CLUSTER_KEY = key("cluster.ca.private-key");
    public static final Setting<Optional<Path>> CLIENT_CERTIFICATE =
            Setting.of(
                    "tls.ca.certificate",
                    ValueTypes.file(),
                    "",
                    "The PEM file of the CA that issues device certificates, and from which this"
                        + " node issues and renews its listeners' certificate unless"
                        + " `tls.certificate` is set. An intermediate CA comes with its issuers."
                        + " Also the default of `tls.client-ca`.");
    public static final Setting<Optional<Path>> CLIENT_KEY = key("tls.ca.private-key");
    public static final Setting<String> HOSTS =
            Setting.of(
                            "tls.ca.hosts",
                            ValueTypes.commaSeparated(),
                            "",
                            "Host names and addresses for the listeners' certificate, such as a"
                                    + " load balancer's, besides those of the node itself.")
                    .with(Caveat.needs("tls.ca.certificate"));
    public static final Setting<Duration> VALIDITY =
            Setting.of(
                            "tls.ca.validity",
                            NumericTypes.duration(Duration.ofSeconds(10), Duration.ofDays(3650)),
                            "90d",
                            "The validity of the certificates that a node issues to itself, from"
                                    + " either CA. It renews them after a third of it.")
                    .with(Caveat.needs("tls.ca.certificate", "cluster.ca.certificate"));

    private static Setting<Optional<Path>> key(String name) {
        return Setting.of(
                name,
                ValueTypes.file(),
                "",
                "The PEM file with that CA's unencrypted EC or RSA key.");
    }

    /** {@code data} is the node's data directory. */
    public static Authorities of(Values values, Path data) throws ConfigurationException {
        Path directory = data.resolve("certificates");
        List<String> hosts =
                Stream.of(values.get(HOSTS).toLowerCase(Locale.ROOT).split(",", -1))
                        .map(String::strip)
                        .filter(host -> !host.isEmpty())
                        .toList();
        for (String host : hosts) {
            if (!Peer.isHost(host.replaceFirst("^\\*\\.", ""))) {
                throw values.conflict(
                        HOSTS, ValueTypes.quoted(host) + " is not a host name or an IP address");
            }
        }
        return new Authorities(
                authority(values, CLUSTER_CERTIFICATE, CLUSTER_KEY, directory.resolve("node.pem")),
                authority(
                        values, CLIENT_CERTIFICATE, CLIENT_KEY, directory.resolve("listener.pem")),
                hosts,
                values.get(VALIDITY));
    }

    private static @Nullable Authority authority(
            Values values,
            Setting<Optional<Path>> certificate,
            Setting<Optional<Path>> key,
            Path issued)
            throws ConfigurationException {
        values.requireTogether(certificate, key);
        return values.get(certificate)
                .map(file -> new Authority(file, values.get(key).orElseThrow(), issued.normalize()))
                .orElse(null);
    }

    /** Whether the node writes that file when it starts. */
    public boolean issues(@Nullable Path file) {
        return (cluster != null && cluster.issued().equals(file))
                || (clients != null && clients.issued().equals(file));
    }
}
