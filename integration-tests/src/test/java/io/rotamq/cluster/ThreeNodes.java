package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.TcpSocket;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A cluster of three broker processes and an etcd. All that goes between nodes, and between a node
 * and etcd, passes relays in this process: with them networks are parted, without namespaces, which
 * need privileges.
 */
public final class ThreeNodes extends TestCluster {
    public final BrokerNode n1;
    public final BrokerNode n2;
    public final BrokerNode n3;

    private ThreeNodes(Path directory, EtcdProcess etcd, String... settings) {
        super(
                directory,
                etcd,
                List.of(
                        "storage.sync=os",
                        "websocket.enabled=true",
                        "websocket.port=0",
                        "cluster.etcd.lease-ttl=3s"));
        n1 = relayed("N1", settings);
        n2 = relayed("N2", settings);
        n3 = relayed("N3", settings);
    }

    /** Returns when each reaches both others. */
    public static ThreeNodes start(Path directory, String... settings) {
        return start(directory, EtcdProcess.start(directory), settings);
    }

    /** The same with this etcd, which ends with them. */
    public static ThreeNodes start(Path directory, EtcdProcess etcd, String... settings) {
        ThreeNodes nodes = new ThreeNodes(directory, etcd, settings);
        try {
            nodes.start("N1", "N2", "N3");
            nodes.awaitWhole();
            return nodes;
        } catch (RuntimeException | AssertionError e) {
            nodes.close();
            throw e;
        }
    }

    /** Runs each on a thread of its own, and returns when all have. */
    static void atOnce(Stream<Runnable> actions) {
        actions.map(action ->
                        CompletableFuture.runAsync(action, Thread.ofPlatform().daemon()::start))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private BrokerNode relayed(String name, String... settings) {
        int port = FreePort.take();
        BrokerNode node =
                add(new BrokerNode(this, name, port, new LinkRelay(port, ThreeNodes::dialler)));
        node.settings.addAll(List.of(settings));
        return node;
    }

    List<BrokerNode> all() {
        return List.of(n1, n2, n3);
    }

    /** Until each of the three reaches both others. */
    void awaitWhole() {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    for (BrokerNode from : all()) {
                        for (BrokerNode to : all()) {
                            assertThat(from == to || from.reaches(to))
                                    .as("%s reaches %s", from.name, to.name)
                                    .isTrue();
                        }
                    }
                });
    }

    /** Nothing goes between the node and the others, nor etcd, from now on. */
    void isolate(BrokerNode node) {
        part(node, true);
    }

    /** Ends {@link #isolate}. */
    void heal(BrokerNode node) {
        part(node, false);
    }

    private void part(BrokerNode node, boolean parted) {
        node.etcd.hold(parted);
        for (BrokerNode other : all()) {
            if (other != node) {
                other.link.part(node.name, parted);
                node.link.part(other.name, parted);
            }
        }
    }

    /** Which node dialled a connection: the kernel's tables tell whose socket the other end is. */
    private static String dialler(Socket accepted) {
        String inode = TcpSocket.peerOf(accepted).map(TcpSocket::inode).orElse("");
        String socket = "socket:[" + inode + "]";
        return ProcessHandle.current()
                .children()
                .filter(child -> has(child, socket))
                .map(ThreeNodes::name)
                .findFirst()
                .orElse("");
    }

    private static boolean has(ProcessHandle process, String socket) {
        try (Stream<Path> open = Files.list(proc(process).resolve("fd"))) {
            return open.anyMatch(each -> leadsTo(each, socket));
        } catch (IOException e) {
            return false; // it has ended
        }
    }

    /** The node that a process is, by its command line. */
    private static String name(ProcessHandle process) {
        try {
            String command = Files.readString(proc(process).resolve("cmdline"));
            String setting = "\0--set=cluster.node=";
            int start = command.indexOf(setting) + setting.length();
            return command.substring(start, command.indexOf('\0', start));
        } catch (IOException e) {
            return ""; // it has ended
        }
    }

    private static Path proc(ProcessHandle process) {
        return Path.of("/proc", Long.toString(process.pid()));
    }

    private static boolean leadsTo(Path link, String target) {
        try {
            return Files.readSymbolicLink(link).toString().equals(target);
        } catch (IOException e) {
            return false; // closed meanwhile
        }
    }
}
