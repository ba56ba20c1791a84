package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.config.peers.PeerSettings;
import io.rotamq.config.settings.ClusterSettings.Replication;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The settings of replication and adoption. */
final class ReplicationOptions {
    private static final Pattern ADDRESS =
            Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::([1-9]\\d{0,4}))?");

    static final Setting<Integer> REPLICAS =
            Setting.of(
                    "cluster.replicas",
                    NumericTypes.integer(1, 7),
                    "3",
                    "How many nodes [keep a copy](../operations/replication.md) of each stream"
                        + " partition and of each node's sessions and backlogs. 3 survives the loss"
                        + " of one node. With 1, what a node has stored is unavailable while it is"
                        + " down. A cluster of two nodes must set it.");
    static final Setting<Duration> BOOTSTRAP_WAIT =
            Setting.of(
                            "cluster.bootstrap-wait",
                            NumericTypes.duration(Duration.ZERO, Duration.ofDays(365)),
                            "10s",
                            "How long a node without data that finds an empty etcd waits for a node"
                                + " with data, before it creates a new cluster with fewer nodes"
                                + " than `cluster.replicas`. With `cluster.peers`, it waits for all"
                                + " of them instead.")
                    .with(Caveat.ignoredWith("cluster.peers"));
    static final Setting<Integer> PORT =
            Setting.of(
                    "cluster.replication.port",
                    NumericTypes.port(),
                    "0",
                    "The port for replication, on the link's host and with its TLS; 0 picks a free"
                            + " one.");
    static final Setting<String> ADVERTISE =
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
                    "How many Raft groups may share the partitions of all streams, and so how many"
                        + " nodes can lead partitions. Each is created when a stream first uses it."
                        + " It can be raised later, but not lowered.");
    static final Setting<Duration> REBUILD_DELAY =
            Setting.of(
                            "cluster.replication.rebuild-delay",
                            NumericTypes.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                            "5m",
                            "How long a node may be down before its replicas are rebuilt on other"
                                    + " nodes.")
                    .with(Caveat.ignoredWith("cluster.replicas: 1"));

    static final Setting<Duration> ADOPTION_DELAY =
            Setting.of(
                            "cluster.adoption.delay",
                            NumericTypes.duration(Duration.ofMillis(1), Duration.ofHours(1)),
                            "1s",
                            "How long a replicated node may be without its lease before another"
                                    + " adopts its sessions.")
                    .with(Caveat.ignoredWith("cluster.replicas: 1"));
    static final Setting<Integer> ADOPTION_PORT =
            Setting.of(
                            "cluster.adoption.port",
                            NumericTypes.port(),
                            "0",
                            "The link port of a node while it is adopted here; a second node takes"
                                    + " the next port. 0 picks a free one.")
                    .with(Caveat.ignoredWith("cluster.replicas: 1"));

    static final List<Setting<?>> SETTINGS =
            List.of(
                    REPLICAS,
                    BOOTSTRAP_WAIT,
                    PORT,
                    ADVERTISE,
                    SLOTS,
                    REBUILD_DELAY,
                    ADOPTION_DELAY,
                    ADOPTION_PORT);

    private ReplicationOptions() {}

    static Replication of(Values values) {
        return new Replication(
                values.get(REPLICAS),
                values.get(PORT),
                values.get(ADVERTISE),
                values.get(SLOTS),
                values.get(REBUILD_DELAY),
                values.get(ADOPTION_DELAY),
                values.get(ADOPTION_PORT),
                values.get(BOOTSTRAP_WAIT));
    }

    static void check(ClusterSettings settings, Values values) throws ConfigurationException {
        int replicas = settings.replication().replicas();
        if (!values.get(StoreSettings.ENABLED)) {
            throw values.conflict(
                    StoreSettings.ENABLED,
                    "every node of a cluster needs a store: remove this setting");
        }
        if (settings.peers().listed().size() == 2 && values.text(REPLICAS).isEmpty()) {
            throw values.conflict(
                    PeerSettings.PEERS,
                    "two nodes cannot hold three replicas: add a node, or set cluster.replicas to 1"
                            + " or 2");
        }
        String advertised = settings.replication().advertise();
        Matcher address = ADDRESS.matcher(advertised);
        if (!advertised.isEmpty()
                && (!address.matches()
                        || (address.group(2) != null
                                && Integer.parseInt(address.group(2)) > 0xffff))) {
            throw values.conflict(
                    ADVERTISE,
                    ValueTypes.quoted(advertised)
                            + " is not host, host:port or [IPv6 address]:port");
        }
        if (settings.link().port() != 0
                && settings.replication().port() == settings.link().port()) {
            throw values.conflict(PORT, "it must differ from cluster.link.port");
        }
        if (replicas % 2 == 0) {
            values.warn(
                    REPLICAS,
                    "a majority of %d survives no more failures than one of %d: use an odd number"
                            .formatted(replicas, replicas - 1));
        }
    }
}
