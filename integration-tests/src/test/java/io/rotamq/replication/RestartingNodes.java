package io.rotamq.replication;

import static io.rotamq.replication.ReplicationNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.EtcdSettings;
import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.Store;
import io.rotamq.formats.address.Peer;
import io.rotamq.server.cluster.replication.ClusterReplication;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.FreePort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The peers a, b and c in this process, without brokers. Unlike {@link ReplicationNodes}, they
 * resolve conflicts with etcd and start again when they are fenced, as a broker does.
 */
final class RestartingNodes implements AutoCloseable {
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    private final String peers =
            Stream.of("a", "b", "c")
                    .map(node -> node + "=127.0.0.1:" + FreePort.takeRange(Peer.PORTS))
                    .collect(Collectors.joining(","));
    private final EtcdProcess etcd;
    private final Path directory;
    private volatile String prefix;
    private volatile boolean hasStream;

    RestartingNodes(EtcdProcess etcd, Path directory) {
        this.etcd = etcd;
        this.directory = directory;
        wipeEtcd();
    }

    private final class Node implements Slots.Listener {
        private final String name;
        private final Map<Integer, Store> led = new ConcurrentHashMap<>();
        private final ClusterReplication replication;
        private final Thread starting;
        private volatile RocksDbStore store;
        private volatile RuntimeException refusal;

        Node(String name, String etcdEndpoint) {
            this.name = name;
            EtcdSettings settings =
                    new EtcdSettings(
                            List.of(etcdEndpoint),
                            null,
                            null,
                            prefix + ClusterReplication.PREFIX,
                            5,
                            Duration.ofSeconds(2));
            replication =
                    new ClusterReplication(settings(name), settings, port -> "127.0.0.1:" + port);
            starting = Thread.ofPlatform().daemon().unstarted(this::open);
        }

        private void open() {
            StorageSettings storage =
                    StorageSettings.of(data(name).resolve("store"), Sync.COMMIT).withReserve(0);
            try {
                RocksDbStore opened = replication.openStore(storage, () -> null);
                if (hasStream) {
                    replication.slots().start(this);
                }
                store = opened;
                replication.onFenced(() -> restart(this));
            } catch (RuntimeException e) {
                refusal = e;
            }
        }

        @Override
        public void elected(Slots.Leadership leadership) {
            led.put(leadership.slot(), leadership.store());
        }

        @Override
        public void revoked(Slots.Leadership leadership) {
            led.remove(leadership.slot());
        }

        @Override
        public void leaderChanged(int slot, String node) {}
    }

    private ClusterSettings settings(String node) {
        List<Assignment> assignments =
                Stream.of(
                                "cluster.node=" + node,
                                "cluster.peers=" + peers,
                                "cluster.prefix=" + prefix,
                                "cluster.etcd.endpoints=" + etcd.endpoint(),
                                "cluster.replication.slots=1")
                        .map(Assignment::set)
                        .toList();
        try {
            return ConfigurationReader.read(null, Map.of(), assignments).configuration().cluster();
        } catch (ConfigurationException e) {
            throw new AssertionError(e);
        }
    }

    Path data(String node) {
        return directory.resolve(node);
    }

    /** For the nodes that start from now on. */
    void wipeEtcd() {
        prefix = "/" + UUID.randomUUID() + "/";
    }

    /** Does not wait. */
    synchronized void launch(String... names) {
        for (String name : names) {
            start(new Node(name, etcd.endpoint()));
        }
    }

    /** Its replicas vote, but it cannot register. */
    synchronized void launchWithoutEtcd(String name) {
        start(new Node(name, "127.0.0.1:" + FreePort.take()));
    }

    private void start(Node node) {
        nodes.put(node.name, node);
        node.starting.start();
    }

    private synchronized void restart(Node node) {
        if (node.equals(nodes.get(node.name))) {
            stop(node.name);
            launch(node.name);
        }
    }

    synchronized void stop(String... names) {
        for (String name : names) {
            Node node = nodes.remove(name);
            eventually()
                    .until(() -> {
                        node.replication.running().ifPresent(each -> each.cancelOpening());
                        return !node.starting.isAlive();
                    });
            node.replication.close();
            if (node.store != null) {
                node.store.close();
            }
        }
    }

    /** Why a node that is launched now does not start. */
    String refusal(String name) {
        launch(name);
        RuntimeException refusal =
                eventually().until(() -> nodes.get(name).refusal, Objects::nonNull);
        stop(name);
        return refusal.getMessage();
    }

    /** The node's own store, once it is open. */
    Store store(String name) {
        return eventually()
                .ignoreException(NullPointerException.class)
                .until(() -> nodes.get(name).store, Objects::nonNull);
    }

    String problem(String name) {
        return Optional.ofNullable(nodes.get(name))
                .map(node -> node.replication.problem())
                .orElse("");
    }

    String clusterId(String name) {
        return Optional.ofNullable(nodes.get(name))
                .flatMap(node -> node.replication.running())
                .map(running -> running.clusterId())
                .orElse("");
    }

    /** Has the running nodes create the one slot. */
    void createStream() {
        hasStream = true;
        nodes.values().forEach(node -> node.replication.slots().start(node));
    }

    Store slot() {
        return eventually()
                .until(
                        () ->
                                nodes.values().stream()
                                        .map(node -> node.led.get(0))
                                        .filter(Objects::nonNull)
                                        .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Until all three run, each with a replica of every group. */
    void awaitSettled() {
        eventually()
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> {
                    assertThat(nodes).hasSize(3);
                    for (Node node : nodes.values()) {
                        assertThat(node.refusal).isNull();
                        assertThat(node.store).as(problem(node.name)).isNotNull();
                        assertThat(problem(node.name)).isEmpty();
                        assertThat(node.replication.running())
                                .hasValueSatisfying(
                                        each -> assertThat(each.status().settled()).isTrue());
                    }
                });
    }

    @Override
    public synchronized void close() {
        stop(nodes.keySet().toArray(String[]::new));
    }
}
