package io.rotamq.bench.fault;

import io.rotamq.bench.process.EtcdMember;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** The nodes' etcd children. They start through a script that can hold them back. */
final class SupervisedEtcd implements Etcd {
    private final Workspace workspace;
    private final List<Node> nodes;
    private final Path program;
    private final Path hold;

    /** {@code nodes} may be filled later. */
    SupervisedEtcd(Workspace workspace, List<Node> nodes) throws IOException {
        this.workspace = workspace;
        this.nodes = nodes;
        program = workspace.directory().resolve("start-etcd");
        hold = workspace.directory().resolve("start-etcd.hold");
        Files.writeString(
                program,
                """
                #!/bin/sh
                while [ "$1" != --version ] && [ -e "$0.hold" ]; do sleep 0.1; done
                exec etcd "$@"
                """);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    Path program() {
        return program;
    }

    @Override
    public void start() throws IOException {
        Files.deleteIfExists(hold);
    }

    @Override
    public void kill() throws IOException {
        Files.writeString(hold, "");
        nodes.forEach(SupervisedEtcd::kill);
    }

    @Override
    public void wipe() throws IOException {
        kill();
        for (Node node : nodes) {
            Workspace.delete(node.data().resolve("etcd/data"));
        }
    }

    /** Its node starts it again. */
    static void kill(Node node) {
        List<ProcessHandle> children = EtcdMember.processOf(node).toList();
        children.forEach(ProcessHandle::destroyForcibly);
        Wait.until("etcd to end", () -> children.stream().noneMatch(ProcessHandle::isAlive));
    }

    /** Sends a signal, such as STOP, to the node's etcd if it has one. */
    void signal(Node node, String name) throws IOException {
        for (ProcessHandle child : EtcdMember.processOf(node).toList()) {
            workspace
                    .spawn("commands", Commands.of("sh", "-c", "kill -" + name + " " + child.pid()))
                    .awaitStatus(Wait.LIMIT);
        }
    }

    Node leader() {
        return EtcdMember.leaderAmong(workspace, nodes).node();
    }
}
