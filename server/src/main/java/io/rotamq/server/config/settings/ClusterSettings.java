package io.rotamq.server.config.settings;

import io.rotamq.server.config.parser.ConfigurationException;
import io.rotamq.server.config.parser.NumericTypes;
import io.rotamq.server.config.parser.Section;
import io.rotamq.server.config.parser.Setting;
import io.rotamq.server.config.parser.ValueTypes;
import io.rotamq.server.config.parser.Values;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
        Replication replication) {
    private static final Pattern NODE = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Pattern ADDRESS =
            Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::([1-9]\\d{0,4}))?");

    /** Without replication. */
    public ClusterSettings(
            boolean enabled, String node, String prefix, Etcd etcd, Link link, Timeouts timeouts) {
        this(
                enabled,
                node,
                prefix,
                etcd,
                link,
                timeouts,
                new Replication(
                        1,
                        0,
                        "",
                        6,
                        Duration.ofMinutes(5),
                        Duration.ofSeconds(1),
                        0,
                        Duration.ofSeconds(10)));
    }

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
     * @param queue the size of the send queue per peer, in bytes
     */
    public record Link(
            String host,
            int port,
            String advertise,
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path privateKey,
            long queue) {}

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
                    "Whether this node joins a cluster through etcd.");
    static final Setting<String> NODE_NAME =
            Setting.of(
                    "cluster.node",
                    ValueTypes.text(),
                    "",
                    "This node's unique name: up to 64 letters, digits, dots, dashes and"
                        + " underscores. Group members on other nodes are ordered by their node's"
                        + " name.");
    static final Setting<String> PREFIX =
            Setting.of(
                    "cluster.prefix",
                    ValueTypes.text(),
                    "/rotamq/",
                    "The prefix of all keys in etcd. Clusters with different prefixes are"
                            + " independent.");
    static final Setting<String> ENDPOINTS =
            Setting.of(
                    "cluster.etcd.endpoints",
                    ValueTypes.commaSeparated(),
                    "127.0.0.1:2379",
                    "The addresses of etcd: `host:port` or URLs, separated by commas.");
    static final Setting<String> USER =
            Setting.of(
                    "cluster.etcd.user",
                    ValueTypes.text(),
                    "",
                    "The user name, if etcd requires authentication.");
    static final Setting<String> PASSWORD =
            Setting.of(
                    "cluster.etcd.password",
                    ValueTypes.secret(),
                    "",
                    "The password of that user. Never shown. Prefer the environment to the command"
                            + " line.");
    static final Setting<Optional<Path>> ETCD_CA =
            Setting.of(
                    "cluster.etcd.ca",
                    ValueTypes.file(),
                    "",
                    "The PEM file with the CA certificates that verify etcd. Setting it enables"
                            + " TLS.");
    static final Setting<Optional<Path>> ETCD_CERTIFICATE =
            Setting.of(
                    "cluster.etcd.certificate",
                    ValueTypes.file(),
                    "",
                    "The PEM file with the client certificate for etcd.");
    static final Setting<Optional<Path>> ETCD_KEY =
            Setting.of(
                    "cluster.etcd.private-key",
                    ValueTypes.file(),
                    "",
                    "The PEM file with its private key (PKCS#8, PKCS#1 or SEC1).");
    static final Setting<Duration> LEASE_TTL =
            Setting.of(
                    "cluster.etcd.lease-ttl",
                    NumericTypes.duration(Duration.ofSeconds(2), Duration.ofMinutes(5)),
                    "3s",
                    "How long a node may be out of contact with etcd before it counts as lost, in"
                            + " whole seconds.");
    static final Setting<String> LINK_HOST =
            Setting.of(
                    "cluster.link.host",
                    ValueTypes.host(),
                    "127.0.0.1",
                    "The address that other nodes connect to. Beyond loopback, set the certificates"
                            + " below or use a network that only the nodes can reach.");
    static final Setting<Integer> LINK_PORT =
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
    static final Setting<Optional<Path>> LINK_CA =
            Setting.of(
                    "cluster.link.ca",
                    ValueTypes.file(),
                    "",
                    "The PEM file with the CA certificates that verify nodes. Setting it enables"
                            + " mutual TLS.");
    static final Setting<Optional<Path>> LINK_CERTIFICATE =
            Setting.of(
                    "cluster.link.certificate",
                    ValueTypes.file(),
                    "",
                    "The PEM file with this node's certificate; it names the host that others"
                            + " connect to.");
    static final Setting<Optional<Path>> LINK_KEY =
            Setting.of(
                    "cluster.link.private-key",
                    ValueTypes.file(),
                    "",
                    "The PEM file with its private key (PKCS#8, PKCS#1 or SEC1).");
    static final Setting<Long> LINK_QUEUE =
            Setting.of(
                    "cluster.link.queue",
                    NumericTypes.size(NumericTypes.MIB, 4 * NumericTypes.GIB),
                    "16MiB",
                    "The maximum size of the send queue for one peer.");
    static final Setting<Duration> ANSWER_TIMEOUT =
            timeout(
                    "cluster.answer-timeout",
                    "2s",
                    "How long another node may take to confirm a forwarded message. A QoS 1 message"
                            + " then goes to the next member, and may be duplicated.");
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
                    "How long messages are queued for the plain subscribers of an unreachable node,"
                        + " and how long a group keeps its backlog for a lost node's members after"
                        + " their sessions have ended.");
    static final Setting<Duration> AGREEMENT_WAIT =
            timeout(
                    "cluster.agreement-wait",
                    "2s",
                    "How long SUBACK waits for the subscription to become visible to other nodes.");
    static final Setting<Duration> TAKEOVER_WAIT =
            timeout(
                    "cluster.takeover-wait",
                    "1500ms",
                    "How long CONNECT waits for a session whose node does not respond.");

    static final Setting<Integer> REPLICAS =
            Setting.of(
                    "cluster.replicas",
                    NumericTypes.integer(1, 7),
                    "1",
                    "How many nodes [keep a copy](../operations/replication.md) of each stream"
                        + " partition and of each node's sessions and backlogs. 3 survives the loss"
                        + " of one node.");
    static final Setting<Duration> BOOTSTRAP_WAIT =
            Setting.of(
                    "cluster.bootstrap-wait",
                    NumericTypes.duration(Duration.ZERO, Duration.ofDays(365)),
                    "10s",
                    "How long a node without data that finds an empty etcd waits for a node with"
                            + " data, before it creates a new cluster with fewer nodes than"
                            + " `cluster.replicas`. Use `365d` in production, so that a replaced"
                            + " machine never starts a cluster of its own.");
    static final Setting<Integer> REPLICATION_PORT =
            Setting.of(
                    "cluster.replication.port",
                    NumericTypes.port(),
                    "0",
                    "The port for replication, on the link's host and with its TLS; 0 picks a free"
                            + " one.");
    static final Setting<String> REPLICATION_ADVERTISE =
            Setting.of(
                    "cluster.replication.advertise",
                    ValueTypes.text(),
                    "",
                    "Where other nodes reach that port, as `host` or `host:port`, if not at the"
                            + " link's advertised host.");
    static final Setting<Integer> SLOTS =
            Setting.of(
                    "cluster.replication.slots",
                    NumericTypes.integer(1, 256),
                    "6",
                    "How many Raft groups share the partitions of all streams, and so how many"
                            + " nodes can lead partitions. Fixed when the cluster gets its first"
                            + " stream.");
    static final Setting<Duration> REBUILD_DELAY =
            Setting.of(
                    "cluster.replication.rebuild-delay",
                    NumericTypes.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                    "5m",
                    "How long a node may be down before its replicas are rebuilt on other nodes.");

    static final Setting<Duration> ADOPTION_DELAY =
            Setting.of(
                    "cluster.adoption.delay",
                    NumericTypes.duration(Duration.ofMillis(1), Duration.ofHours(1)),
                    "1s",
                    "How long a replicated node may be without its lease before another adopts its"
                            + " sessions.");
    static final Setting<Integer> ADOPTION_PORT =
            Setting.of(
                    "cluster.adoption.port",
                    NumericTypes.port(),
                    "0",
                    "The link port of a node while it is adopted here; a second node takes the next"
                            + " port. 0 picks a free one.");

    static final Section SECTION =
            new Section(
                    "Cluster",
                    "See [Cluster](../operations/cluster.md).",
                    List.of(
                            ENABLED,
                            NODE_NAME,
                            PREFIX,
                            ENDPOINTS,
                            USER,
                            PASSWORD,
                            ETCD_CA,
                            ETCD_CERTIFICATE,
                            ETCD_KEY,
                            LEASE_TTL,
                            LINK_HOST,
                            LINK_PORT,
                            ADVERTISE,
                            LINK_CA,
                            LINK_CERTIFICATE,
                            LINK_KEY,
                            LINK_QUEUE,
                            ANSWER_TIMEOUT,
                            ACK_WAIT,
                            PEER_WAIT,
                            AGREEMENT_WAIT,
                            TAKEOVER_WAIT,
                            REPLICAS,
                            BOOTSTRAP_WAIT,
                            REPLICATION_PORT,
                            REPLICATION_ADVERTISE,
                            SLOTS,
                            REBUILD_DELAY,
                            ADOPTION_DELAY,
                            ADOPTION_PORT));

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
                        etcd(values),
                        link(values),
                        new Timeouts(
                                values.get(ANSWER_TIMEOUT),
                                values.get(ACK_WAIT),
                                values.get(PEER_WAIT),
                                values.get(AGREEMENT_WAIT),
                                values.get(TAKEOVER_WAIT)),
                        new Replication(
                                values.get(REPLICAS),
                                values.get(REPLICATION_PORT),
                                values.get(REPLICATION_ADVERTISE),
                                values.get(SLOTS),
                                values.get(REBUILD_DELAY),
                                values.get(ADOPTION_DELAY),
                                values.get(ADOPTION_PORT),
                                values.get(BOOTSTRAP_WAIT)));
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
        if (settings.etcd().endpoints().isEmpty()) {
            throw values.conflict(ENDPOINTS, "one or more host:port are needed");
        }
        checkReplication(settings, values);
        checkTls(settings, values);
    }

    private static void checkReplication(ClusterSettings settings, Values values)
            throws ConfigurationException {
        int replicas = settings.replication().replicas();
        if (replicas > 1 && !values.get(StoreSettings.ENABLED)) {
            throw values.conflict(REPLICAS, "replication needs storage.enabled");
        }
        String advertised = settings.replication().advertise();
        Matcher address = ADDRESS.matcher(advertised);
        if (!advertised.isEmpty()
                && (!address.matches()
                        || (address.group(2) != null
                                && Integer.parseInt(address.group(2)) > 0xffff))) {
            throw values.conflict(
                    REPLICATION_ADVERTISE,
                    ValueTypes.quoted(advertised)
                            + " is not host, host:port or [IPv6 address]:port");
        }
        if (settings.link().port() != 0
                && settings.replication().port() == settings.link().port()) {
            throw values.conflict(REPLICATION_PORT, "it must differ from cluster.link.port");
        }
        if (replicas % 2 == 0) {
            values.warn(
                    REPLICAS,
                    "a majority of %d survives no more failures than one of %d: use an odd number"
                            .formatted(replicas, replicas - 1));
        }
    }

    private static void checkTls(ClusterSettings settings, Values values)
            throws ConfigurationException {
        requireBoth(values, ETCD_CERTIFICATE, ETCD_KEY);
        requireBoth(values, LINK_CERTIFICATE, LINK_KEY);
        requireBoth(values, LINK_CA, LINK_CERTIFICATE);
        Link link = settings.link();
        if (link.ca() == null && !new Listener(true, link.host(), link.port()).isLoopback()) {
            values.warn(
                    LINK_HOST,
                    link.host()
                            + " exposes the node link without TLS: anyone on the network can read"
                            + " and inject messages and sessions; set cluster.link.ca,"
                            + " cluster.link.certificate and cluster.link.private-key");
        }
    }

    private static void requireBoth(
            Values values, Setting<Optional<Path>> one, Setting<Optional<Path>> other)
            throws ConfigurationException {
        if (values.get(one).isPresent() != values.get(other).isPresent()) {
            throw values.conflict(
                    values.get(one).isPresent() ? one : other,
                    one.key() + " and " + other.key() + " must be set together");
        }
    }

    private static Etcd etcd(Values values) {
        List<String> endpoints =
                Arrays.stream(values.get(ENDPOINTS).split(",", -1))
                        .map(String::strip)
                        .filter(endpoint -> !endpoint.isEmpty())
                        .toList();
        return new Etcd(
                endpoints,
                values.get(USER),
                values.get(PASSWORD),
                values.get(ETCD_CA).orElse(null),
                values.get(ETCD_CERTIFICATE).orElse(null),
                values.get(ETCD_KEY).orElse(null),
                values.get(LEASE_TTL));
    }

    private static Link link(Values values) {
        return new Link(
                values.get(LINK_HOST),
                values.get(LINK_PORT),
                values.get(ADVERTISE),
                values.get(LINK_CA).orElse(null),
                values.get(LINK_CERTIFICATE).orElse(null),
                values.get(LINK_KEY).orElse(null),
                values.get(LINK_QUEUE));
    }
}
