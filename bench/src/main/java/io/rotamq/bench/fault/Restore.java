package io.rotamq.bench.fault;

import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * Loses a majority of the disks and follows the manual's restore procedure, up to the point where
 * the processes start.
 *
 * @param emptyEtcd whether etcd loses its data; otherwise the nodes get a new prefix
 */
record Restore(Testbed testbed, boolean emptyEtcd) {
    /** The clients must be offline, since the survivor need not have the last writes. */
    void fromDirectory(Node survivor, Runnable stopSurvivor) throws IOException {
        awaitIdle(testbed);
        testbed.kill(testbed.nodes().stream().filter(node -> !node.equals(survivor)).toList());
        stopSurvivor.run();
        restore(Map.of(survivor, Files.move(survivor.data(), sourceOf(survivor))));
    }

    /** The clients must be offline here too. */
    static void loseOtherDisks(Testbed testbed, Node survivor) throws IOException {
        awaitIdle(testbed);
        List<Node> lost = testbed.nodes().stream().filter(node -> !node.equals(survivor)).toList();
        testbed.kill(lost);
        for (Node node : lost) {
            node.wipe();
        }
    }

    /**
     * Takes backups under traffic.
     *
     * @param distance how many nodes further each is restored
     */
    void fromBackups(List<Node> nodes, int distance, Clients clients) throws IOException {
        testbed.remote().ifPresent(each -> each.pauseInbound(nodes.getFirst()));
        clients.prepareForBackup();
        int mark = clients.mark();
        Map<Node, Path> backups = new LinkedHashMap<>();
        for (Node node : nodes) {
            Node target = testbed.node(testbed.nodes().indexOf(node) + distance);
            Path backup = sourceOf(target);
            clients.note("BACKUP of " + node.name() + " for " + target.name());
            node.text(
                    "POST",
                    "/api/v1/backup",
                    JsonMapper.shared().writeValueAsString(Map.of("directory", backup.toString())));
            backups.put(target, backup);
        }
        clients.disconnectAll();
        clients.restoredTo(mark);
        testbed.kill(testbed.nodes());
        restore(backups);
    }

    /** Waits until no message moves by itself, and every replica has all writes. */
    private static void awaitIdle(Testbed testbed) {
        Node node = testbed.node(0);
        testbed.remote().ifPresent(each -> each.pauseInbound(node));
        testbed.remote().ifPresent(each -> each.awaitOutboundDrained(node));
        Wait.until(
                "the delayed messages to be released",
                Wait.LIMIT,
                Duration.ofMillis(250),
                () ->
                        node.request("GET", "/api/v1/delayed", null)
                                        .path("stored-messages")
                                        .asLong(-1)
                                == 0);
        testbed.awaitReplicated();
    }

    private void restore(Map<Node, Path> sources) throws IOException {
        for (Node node : testbed.nodes()) {
            node.wipe();
        }
        if (emptyEtcd) {
            testbed.etcd().wipe();
        } else {
            testbed.etcd().kill();
            testbed.changePrefix();
        }
        for (Map.Entry<Node, Path> source : sources.entrySet()) {
            source.getKey().restore(source.getValue());
        }
    }

    /** Stays until the node's next restore, for the diagnosis of a failed round. */
    private static Path sourceOf(Node node) throws IOException {
        Path source = node.data().resolveSibling(node.name() + "-restored-from");
        Workspace.delete(source);
        return source;
    }
}
