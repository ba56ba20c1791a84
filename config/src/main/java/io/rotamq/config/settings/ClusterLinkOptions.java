package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.config.settings.ClusterSettings.Link;
import io.rotamq.formats.address.Hosts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The settings under {@code cluster.link}. */
final class ClusterLinkOptions {
    static final Setting<String> HOST =
            Setting.of(
                    "cluster.link.host",
                    ValueTypes.host(),
                    "127.0.0.1",
                    "The address that other nodes connect to. Beyond loopback, the node refuses to"
                        + " start without the certificates below, or `cluster.link.plaintext`.");
    static final Setting<Integer> PORT =
            Setting.of(
                    "cluster.link.port",
                    NumericTypes.port(),
                    "7883",
                    "The port that other nodes connect to; 0 picks a free one.");
    static final Setting<String> ADVERTISE =
            Setting.of(
                    "cluster.link.advertise",
                    ValueTypes.text(),
                    "",
                    "Where other nodes reach this one, as `host` or `host:port`, if that is not"
                            + " where it listens. A wildcard such as `0.0.0.0` is replaced by the"
                            + " address of the first network interface.");
    static final Setting<Optional<Path>> CA =
            Setting.of(
                    "cluster.link.ca",
                    ValueTypes.file(),
                    "",
                    "The PEM file with the CA certificates that verify nodes. Setting it enables"
                            + " mutual TLS.");
    static final Setting<Optional<Path>> CERTIFICATE =
            Setting.of(
                    "cluster.link.certificate",
                    ValueTypes.file(),
                    "",
                    "The PEM file with this node's certificate; it names the host that others"
                            + " connect to.");
    static final Setting<Optional<Path>> KEY =
            Setting.of(
                    "cluster.link.private-key",
                    ValueTypes.file(),
                    "",
                    "The PEM file with its private key (PKCS#8, PKCS#1 or SEC1).");
    static final Setting<String> KEY_PASSWORD =
            Setting.of(
                            "cluster.link.private-key-password",
                            ValueTypes.secret(),
                            "",
                            "The password of an encrypted key. Never shown.")
                    .with(Caveat.needs("cluster.link.private-key"));
    static final Setting<Boolean> PLAINTEXT =
            Setting.of(
                    "cluster.link.plaintext",
                    ValueTypes.flag(),
                    "false",
                    "Allow the ports for the link, replication and adoption beyond loopback without"
                            + " certificates. Whoever reaches them can read messages and act as a"
                            + " node.");
    static final Setting<Long> QUEUE =
            Setting.of(
                    "cluster.link.queue",
                    NumericTypes.size(NumericTypes.MIB, 4 * NumericTypes.GIB),
                    "16MiB",
                    "The maximum size of the send queue for one peer. It also bounds what each"
                            + " shard stores for a lost node's persistent subscribers.");
    static final Setting<Duration> TIMEOUT =
            Setting.of(
                    "cluster.link.timeout",
                    // gRPC's own keep-alive ends a connection that is silent for longer.
                    NumericTypes.duration(Duration.ofSeconds(1), Duration.ofSeconds(10)),
                    "3s",
                    "How long another node may be silent before its link counts as down, and its"
                            + " unconfirmed QoS 1 messages go to other workers. Set it a second"
                            + " above the longest stall of your machines, and"
                            + " `cluster.etcd.lease-ttl` at least as high.");

    static final List<Setting<?>> SETTINGS =
            List.of(
                    HOST,
                    PORT,
                    ADVERTISE,
                    CA,
                    CERTIFICATE,
                    KEY,
                    KEY_PASSWORD,
                    PLAINTEXT,
                    QUEUE,
                    TIMEOUT);

    private ClusterLinkOptions() {}

    static Link of(Values values) {
        return new Link(
                values.get(HOST),
                values.get(PORT),
                values.get(ADVERTISE),
                values.get(CA).orElse(null),
                values.get(CERTIFICATE).orElse(null),
                values.get(KEY).orElse(null),
                values.get(KEY_PASSWORD).isEmpty() ? null : values.get(KEY_PASSWORD),
                values.get(PLAINTEXT),
                values.get(QUEUE),
                values.get(TIMEOUT));
    }

    static void check(Link link, Values values) throws ConfigurationException {
        values.requireTogether(CERTIFICATE, KEY);
        values.requireTogether(CA, CERTIFICATE);
        if (values.isSet(TIMEOUT)
                && link.timeout().compareTo(values.get(ClusterEtcdOptions.LEASE_TTL)) > 0) {
            values.warn(
                    TIMEOUT,
                    "a node that stalls for so long loses its lease first, and counts as lost;"
                            + " raise cluster.etcd.lease-ttl too");
        }
        if (link.ca() == null && !link.plaintext() && !Hosts.isLoopback(link.host())) {
            throw values.conflict(
                    HOST,
                    link.host()
                            + " is not a loopback address, and without TLS everybody on the network"
                            + " could read and inject messages; use a folder of rotamq cluster"
                            + " init, or set cluster.link.ca, cluster.link.certificate and"
                            + " cluster.link.private-key, or cluster.link.plaintext: true if only"
                            + " the nodes can reach that network");
        }
        if (link.ca() != null && link.plaintext()) {
            values.warn(PLAINTEXT, "has no effect, since the link has certificates");
        }
    }
}
