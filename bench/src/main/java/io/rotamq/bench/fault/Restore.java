package io.rotamq.bench.fault;

import io.rotamq.bench.process.Node;
import io.rotamq.launcher.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * Loses a majority of the disks and follows the manual's restore procedure, up to the point where
 * the processes start. The clients must be offline, since a restore cannot have later writes.
 *
 * @param emptyEtcd whether etcd loses its data; otherwise the nodes get a new prefix
 */
record Restore(Testbed testbed, boolean emptyEtcd) {
    void fromDirectory(Node survivor, Runnable stopSurvivor) throws IOException {
        testbed.awaitReplicated();
        testbed.kill(testbed.nodes().stream().filter(node -> !node.equals(survivor)).toList());
        stopSurvivor.run();
        restore(Map.of(survivor, Files.move(survivor.data(), sourceOf(survivor))));
    }

    static void loseOtherDisks(Testbed testbed, Node survivor) throws IOException {
        testbed.awaitReplicated();
        List<Node> lost = testbed.nodes().stream().filter(node -> !node.equals(survivor)).toList();
        testbed.kill(lost);
        for (Node node : lost) {
            node.wipe();
        }
    }

    void fromBackups(List<Node> nodes) throws IOException {
        testbed.awaitReplicated();
        Map<Node, Path> backups = new LinkedHashMap<>();
        for (Node node : nodes) {
            Path backup = sourceOf(node);
            node.text(
                    "POST",
                    "/backup",
                    JsonMapper.shared().writeValueAsString(Map.of("directory", backup.toString())));
            backups.put(node, backup);
        }
        testbed.kill(testbed.nodes());
        restore(backups);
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
