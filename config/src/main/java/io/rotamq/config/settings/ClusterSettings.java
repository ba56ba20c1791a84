package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.config.peers.Authorities;
import io.rotamq.config.peers.PeerSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings under {@code cluster}.
 *
 * @param enabled false for a standalone broker, which ignores the other settings
 * @param node the name, unique in the cluster
 * @param prefix the prefix of all keys in etcd, which identifies the cluster
 */
public record ClusterSettings(
        boolean enabled,
        String node,
        String prefix,
        Etcd etcd,
        Link link,
        Timeouts timeouts,
        Replication replication,
        PeerSettings peers) {
    private static final Pattern NODE = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /**
     * How streams and node stores are replicated.
     *
     * @param advertise where the other nodes reach the port; empty: at the link's advertised host
     * @param slots Raft groups for stream partitions, if this node is the one to create them
     * @param rebuildDelay how long a node may be down before its replicas are rebuilt elsewhere
     * @param adoptionDelay how long a node may be without a lease before it is adopted
     * @param adoptionPort of the link of a node that is adopted here
     * @param bootstrapWait how long a node without data waits before it creates a cluster
     */
    public record Replication(
            int replicas,
            int port,
            String advertise,
            int slots,
            Duration rebuildDelay,
            Duration adoptionDelay,
            int adoptionPort,
            Duration bootstrapWait) {}

    /**
     * The connection to etcd.
     *
     * @param endpoints as {@code host:port} or URL
     * @param ca the CA certificates; null for plain text or the system's trust store
     * @param leaseTtl how long a node may be out of contact before it counts as lost
     */
    public record Etcd(
            List<String> endpoints,
            String user,
            String password,
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path privateKey,
            @Nullable String privateKeyPassword,
            Duration leaseTtl) {
        /** Omits the password, because records are logged. */
        @Override
        public String toString() {
            return "Etcd[endpoints=" + endpoints + ", user=" + user + "]";
        }
    }

    /**
     * The link between nodes.
     *
     * @param advertise the address that peers connect to; empty for the listening address
     * @param ca the CA certificates; null for plain text
     * @param plaintext whether it may do without certificates beyond loopback
     * @param queue the size of the send queue per peer, in bytes
     * @param timeout how long a peer may be silent before it is down
     */
    public record Link(
            String host,
            int port,
            String advertise,
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path privateKey,
            @Nullable String privateKeyPassword,
            boolean plaintext,
            long queue,
            Duration timeout) {
        /** Omits the password, because records are logged. */
        @Override
        public String toString() {
            return "Link[host=" + host + ", port=" + port + ", certificate=" + certificate + "]";
        }
    }

    /** How long this node waits for its peers. */
    public record Timeouts(
            Duration answer,
            Duration acknowledgement,
            Duration peer,
            Duration agreement,
            Duration takeover) {}

    static final Setting<Boolean> ENABLED =
            Setting.of(
                            "cluster.enabled",
                            ValueTypes.flag(),
                            "false",
                            "Whether this node joins a cluster through etcd.")
                    .with(Caveat.enables("cluster."));
    static final Setting<String> NODE_NAME =
            Setting.of(
                    "cluster.node",
                    ValueTypes.text(),
                    "",
                    "This node's unique name: up to 64 letters, digits, dots, dashes and"
                            + " underscores. A group's workers on other nodes are ordered by their"
                            + " node's name. With `cluster.peers`, the default is the peer that has"
                            + " this host's name or address, or else the host's name.");
    static final Setting<String> PREFIX =
            Setting.of(
                    "cluster.prefix",
                    ValueTypes.text(),
                    "/rotamq/",
                    "The prefix of all keys in etcd. Clusters with different prefixes are"
                            + " independent.");
    static final Setting<Duration> ANSWER_TIMEOUT =
            timeout(
                    "cluster.answer-timeout",
                    "2s",
                    "How long another node may take to confirm a forwarded message while its link"
                            + " is neither congested nor stalled. A QoS 1 message then goes to the"
                            + " next worker, and may be duplicated.");
    static final Setting<Duration> ACK_WAIT =
            timeout(
                    "cluster.ack-wait",
                    "1s",
                    "How long the acknowledgement of a publish waits for other nodes. After that,"
                            + " this node remains responsible for the message.");
    static final Setting<Duration> PEER_WAIT =
            timeout(
                    "cluster.peer-wait",
                    "30s",
                    "How long a lost node is awaited: by messages for its clean"
                            + " subscribers, by sessions that move, by wills that it was"
                            + " publishing, and by groups after its workers' sessions have"
                            + " ended.");
    static final Setting<Duration> AGREEMENT_WAIT =
            timeout(
                    "cluster.agreement-wait",
                    "2s",
                    "How long a SUBACK, an UNSUBACK or a change of a sharing rule waits for the"
                            + " other nodes to apply it.");
    static final Setting<Duration> TAKEOVER_WAIT =
            timeout(
                    "cluster.takeover-wait",
                    "1500ms",
                    "How long CONNECT waits for a session whose node does not respond.");

    static final Section SECTION =
            new Section(
                    "Cluster",
                    "See [Cluster](../operations/cluster.md).",
                    Stream.of(
                                    List.<Setting<?>>of(
                                            ENABLED,
                                            PeerSettings.PEERS,
                                            NODE_NAME,
                                            PREFIX,
                                            Authorities.CLUSTER_CERTIFICATE,
                                            Authorities.CLUSTER_KEY,
                                            PeerSettings.ETCD_PROGRAM),
                                    ClusterEtcdOptions.SETTINGS,
                                    ClusterLinkOptions.SETTINGS,
                                    List.<Setting<?>>of(
                                            ANSWER_TIMEOUT,
                                            ACK_WAIT,
                                            PEER_WAIT,
                                            AGREEMENT_WAIT,
                                            TAKEOVER_WAIT),
                                    ReplicationOptions.SETTINGS)
                            .flatMap(List::stream)
                            .toList());

    private static Setting<Duration> timeout(String key, String defaultText, String doc) {
        return Setting.of(
                key,
                NumericTypes.duration(Duration.ofMillis(10), Duration.ofMinutes(10)),
                defaultText,
                doc);
    }

    static ClusterSettings of(Values values) throws ConfigurationException {
        ClusterSettings settings =
                new ClusterSettings(
                        values.get(ENABLED),
                        values.get(NODE_NAME),
                        values.get(PREFIX),
                        ClusterEtcdOptions.of(values),
                        ClusterLinkOptions.of(values),
                        new Timeouts(
                                values.get(ANSWER_TIMEOUT),
                                values.get(ACK_WAIT),
                                values.get(PEER_WAIT),
                                values.get(AGREEMENT_WAIT),
                                values.get(TAKEOVER_WAIT)),
                        ReplicationOptions.of(values),
                        PeerSettings.of(
                                values,
                                values.get(NODE_NAME),
                                values.get(ClusterEtcdOptions.ENDPOINTS)));
        if (settings.enabled()) {
            check(settings, values);
        }
        return settings;
    }

    private static void check(ClusterSettings settings, Values values)
            throws ConfigurationException {
        if (!NODE.matcher(settings.node()).matches()) {
            throw values.conflict(
                    NODE_NAME,
                    settings.node().isEmpty()
                            ? "a node of a cluster needs a name: set one that no other node has"
                            : "a name of up to 64 letters, digits, dots, dashes and underscores is"
                                    + " needed");
        }
        ClusterEtcdOptions.check(settings.etcd(), values);
        ReplicationOptions.check(settings, values);
        if (settings.peers().supervisedEtcd()) {
            checkSupervisedEtcd(settings.link(), values);
        }
        ClusterLinkOptions.check(settings.link(), values);
        if (settings.peers().listed().isEmpty() && settings.replication().replicas() > 1) {
            values.warn(
                    ReplicationOptions.REPLICAS,
                    "without cluster.peers, nodes that come back empty beside an empty etcd can"
                        + " found a second cluster, which acknowledges messages that the first"
                        + " one's subscribers never get; list the nodes in cluster.peers, and keep"
                        + " cluster.etcd.endpoints set");
        }
    }

    private static void checkSupervisedEtcd(Link link, Values values)
            throws ConfigurationException {
        if (link.ca() == null) {
            throw values.conflict(
                    PeerSettings.PEERS,
                    "the peers' etcd needs mutual TLS: set cluster.ca.certificate and"
                        + " cluster.ca.private-key, which rotamq cluster init writes, or name an"
                        + " external etcd in cluster.etcd.endpoints");
        }
        if (link.privateKeyPassword() != null) {
            throw values.conflict(
                    ClusterLinkOptions.KEY_PASSWORD,
                    "the peers' etcd cannot read an encrypted key");
        }
    }
}
