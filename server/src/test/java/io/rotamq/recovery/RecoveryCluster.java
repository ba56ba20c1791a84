package io.rotamq.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.cluster.supervisor.Peer;
import io.rotamq.launcher.EtcdProcess;
import io.rotamq.launcher.FreePort;
import io.rotamq.server.folder.ClusterFolder;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Broker processes with three replicas and an etcd, each of which can lose its data. */
final class RecoveryCluster implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofMinutes(2);

    final EtcdProcess etcd;
    final Map<String, BrokerProcess> running = new ConcurrentSkipListMap<>();

    /** For the nodes that start from now on. */
    final List<String> settings = new ArrayList<>();

    private final Path directory;
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, Integer> peers = new TreeMap<>();
    private final List<Future<?>> starts = new ArrayList<>();

    /** The folder's configuration; null without a folder. */
    private Path file;

    RecoveryCluster(Path directory) {
        this.directory = directory;
        this.etcd = EtcdProcess.start(directory);
        settings.addAll(
                List.of(
                        BrokerProcess.ADMINISTERED,
                        "log.level=info",
                        "cluster.enabled=true",
                        "cluster.link.port=0",
                        "cluster.replicas=3",
                        "cluster.replication.slots=2",
                        "cluster.bootstrap-wait=365d",
                        "cluster.etcd.endpoints=" + etcd.endpoint()));
    }

    static ConditionFactory eventually() {
        return await().atMost(PATIENCE).pollInterval(Duration.ofMillis(200));
    }

    /** From their next start on, the nodes use a new folder and run their own etcd. */
    void useFolder(String... nodes) throws IOException {
        Path folder = directory.resolve("conf");
        ClusterFolder.create(folder, Peer.parseAll("unused=127.0.0.1"), List.of());
        file = folder.resolve(ClusterFolder.CONFIGURATION);
        etcd.kill();
        settings.removeIf(each -> each.matches("cluster\\.(enabled|replicas|etcd\\.endpoints)=.*"));
        settings.addAll(
                List.of(
                        "--config=" + file,
                        "tls.enabled=false",
                        "security.allow-anonymous=true",
                        "admin.host=127.0.0.1",
                        "admin.tls.enabled=false",
                        "admin.tokens-file="));
        list(nodes);
    }

    /** Puts nodes into {@code cluster.peers}, each at a new address. */
    void list(String... nodes) throws IOException {
        for (String node : nodes) {
            peers.put(node, FreePort.takeRange(Peer.PORTS));
        }
        editFolder();
    }

    void unlist(String... nodes) throws IOException {
        List.of(nodes).forEach(peers::remove);
        editFolder();
    }

    private void editFolder() throws IOException {
        if (file != null) {
            String entries = "  peers: [" + listedPeers() + "]\n";
            DurableFiles.write(
                    file,
                    Files.readString(file).replaceFirst("  peers:.*\n(    - .*\n)*", entries));
        }
    }

    private String listedPeers() {
        return peers.entrySet().stream()
                .map(peer -> peer.getKey() + "=127.0.0.1:" + peer.getValue())
                .collect(Collectors.joining(","));
    }

    Path data(String node) {
        return directory.resolve(node);
    }

    String[] settingsOf(String node) {
        List<String> all = new ArrayList<>(settings);
        all.add("cluster.node=" + node);
        if (peers.containsKey(node)) {
            all.remove("cluster.link.port=0");
        }
        if (file == null && !peers.isEmpty()) {
            all.add("cluster.peers=" + listedPeers());
        }
        // A node that restarts within its process must be found again.
        for (String listener : List.of("mqtt", "admin")) {
            all.add(
                    listener
                            + ".port="
                            + ports.computeIfAbsent(node + listener, _ -> FreePort.take()));
        }
        return all.toArray(String[]::new);
    }

    /** Does not wait; a node is in {@link #running} once it listens. */
    void launch(String... nodes) {
        for (String node : nodes) {
            String[] own = settingsOf(node);
            var start =
                    new FutureTask<>(() -> running.put(node, BrokerProcess.start(data(node), own)));
            starts.add(start);
            Thread.ofPlatform().daemon().start(start);
        }
    }

    /** Also waits for the nodes that were launched before. */
    void start(String... nodes) throws Exception {
        launch(nodes);
        while (!starts.isEmpty()) {
            starts.getFirst().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            starts.removeFirst();
        }
    }

    /** Until a launched node has a peer id, and so has begun to look for its cluster. */
    void awaitLaunched(String node) {
        eventually()
                .untilAsserted(() -> assertThat(data(node).resolve("replication/groups")).exists());
    }

    void kill(String... nodes) {
        List<BrokerProcess> killed = new ArrayList<>();
        for (String node : nodes) {
            killed.add(running.remove(node));
            killed.getLast().close();
        }
        killed.forEach(BrokerProcess::kill);
    }

    /** In order, one after the other. */
    void stop(String... nodes) {
        for (String node : nodes) {
            assertThat(running.remove(node).stop()).isZero();
        }
    }

    void signal(String name, String... nodes) {
        for (String node : nodes) {
            running.get(node).signal(name);
        }
    }

    void wipe(String... nodes) throws IOException {
        for (String node : nodes) {
            DurableFiles.delete(data(node));
        }
    }

    void wipeEtcd() {
        etcd.kill();
        etcd.wipe();
        etcd.restart();
    }

    String url(String node) {
        try (Admin admin = running.get(node).admin()) {
            return admin.url();
        }
    }

    Admin.Ready ready(String node) {
        try (Admin admin = running.get(node).admin()) {
            return admin.ready();
        }
    }

    /** Until every replica has every entry. */
    void awaitReplicated() {
        awaitReplicas(all -> assertThat(all.findValues("lag")).allMatch(lag -> lag.asLong() <= 0));
    }

    /** For traffic, under which a follower learns of each commit only with the next entry. */
    void awaitInSync() {
        awaitReplicas(
                all ->
                        assertThat(all.path("groups").findValuesAsString("state"))
                                .containsOnly("in-sync"));
    }

    private void awaitReplicas(Consumer<JsonNode> assertion) {
        eventually()
                .ignoreExceptions()
                .untilAsserted(
                        () -> {
                            for (BrokerProcess node : running.values()) {
                                try (Admin admin = node.admin()) {
                                    var replication =
                                            JsonMapper.shared()
                                                    .readTree(admin.cluster())
                                                    .path("replication");
                                    assertThat(admin.ready().text()).startsWith("ready");
                                    assertThat(replication.path("settled").asBoolean()).isTrue();
                                    assertion.accept(replication);
                                }
                            }
                        });
    }

    @Override
    public void close() {
        // An interrupted start kills its process.
        starts.forEach(start -> start.cancel(true));
        running.values().forEach(BrokerProcess::kill);
        etcd.close();
    }
}
