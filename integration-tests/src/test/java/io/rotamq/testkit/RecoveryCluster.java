package io.rotamq.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.formats.address.Peer;
import io.rotamq.server.cluster.folder.ClusterFolder;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Broker processes with three replicas and an etcd, each of which can lose its data. */
public final class RecoveryCluster extends TestCluster {
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, Integer> peers = new TreeMap<>();

    /** The folder's configuration; null without a folder. */
    private Path file;

    public RecoveryCluster(Path directory) {
        super(
                directory,
                "log.level=info",
                "cluster.replicas=3",
                "cluster.replication.slots=2",
                "cluster.bootstrap-wait=365d");
    }

    @Override
    public ClusterNode node(String name) {
        return super.node(name).inOwnProcess();
    }

    /** From their next start on, the nodes use a new folder and run their own etcd. */
    public void useFolder(String... nodes) throws IOException {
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
    public void list(String... nodes) throws IOException {
        for (String node : nodes) {
            peers.put(node, FreePort.takeRange(Peer.PORTS));
        }
        editFolder();
    }

    public void unlist(String... nodes) throws IOException {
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

    @Override
    public String[] settingsOf(String node) {
        List<String> all = new ArrayList<>(List.of(super.settingsOf(node)));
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

    /** Until a launched node has a peer id, and so has begun to look for its cluster. */
    public void awaitLaunched(String node) {
        eventually()
                .untilAsserted(() -> assertThat(data(node).resolve("replication/groups")).exists());
    }

    public void wipe(String... nodes) throws IOException {
        for (String node : nodes) {
            DurableFiles.delete(data(node));
        }
    }

    public void wipeEtcd() {
        etcd.kill();
        etcd.wipe();
        etcd.restart();
    }

    public String url(String name) {
        return node(name).admin().url();
    }

    public Admin.Ready ready(String name) {
        return node(name).admin().ready();
    }

    /** Of every Raft group as each running node knows it. An election changes them. */
    public List<String> terms() {
        return running().stream()
                .map(node -> node.cluster().at("/replication/groups"))
                .flatMap(groups -> groups.findValuesAsString("term").stream())
                .toList();
    }

    /** Until every replica has every entry. */
    public void awaitReplicated() {
        awaitReplicas(all -> assertThat(all.findValues("lag")).allMatch(lag -> lag.asLong() <= 0));
    }

    /** For traffic, under which a follower learns of each commit only with the next entry. */
    public void awaitInSync() {
        awaitReplicas(all ->
                assertThat(all.path("groups").findValuesAsString("state")).containsOnly("in-sync"));
    }

    private void awaitReplicas(Consumer<JsonNode> assertion) {
        eventually()
                .ignoreExceptions()
                .untilAsserted(() -> {
                    for (ClusterNode node : running()) {
                        JsonNode replication = node.cluster().path("replication");
                        assertThat(node.admin().ready().text()).startsWith("ready");
                        assertThat(replication.path("settled").asBoolean()).isTrue();
                        assertion.accept(replication);
                    }
                });
    }
}
