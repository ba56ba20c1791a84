package io.rotamq.bench.process;

import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The etcd that a node runs, as etcdctl sees it with the certificate of that process. */
public record EtcdMember(Workspace workspace, Node node) {
    private static final Duration POLL = Duration.ofMillis(500);

    /** Waits until one of the nodes leads etcd. */
    public static EtcdMember leaderAmong(Workspace workspace, List<Node> nodes) {
        EtcdMember[] found = new EtcdMember[1];
        Wait.until(
                "a leader of etcd",
                Wait.LIMIT,
                POLL,
                () -> {
                    for (Node node : nodes) {
                        found[0] = new EtcdMember(workspace, node);
                        if (found[0].leads()) {
                            return true;
                        }
                    }
                    return false;
                });
        return found[0];
    }

    /** Empty while it does not run. */
    public static Stream<ProcessHandle> processOf(Node node) {
        return node.process().isAlive()
                ? node.process()
                        .handle()
                        .children()
                        .filter(child -> child.info().command().orElse("").endsWith("/etcd"))
                : Stream.empty();
    }

    /** Takes the leadership from whichever of the nodes has it. */
    public void lead(List<Node> nodes) throws IOException {
        EtcdMember leader = leaderAmong(workspace, nodes);
        if (!leader.equals(this)) {
            leader.etcdctl(
                    "move-leader", status().at("/header/member_id").asBigInteger().toString(16));
        }
    }

    /** Rises with each election. */
    public long term() throws IOException {
        return status().path("raftTerm").asLong();
    }

    private boolean leads() throws IOException {
        JsonNode status = status();
        return status.at("/header/member_id").equals(status.path("leader"));
    }

    private JsonNode status() throws IOException {
        String printed = etcdctl("endpoint", "status", "--write-out=json");
        // Warnings may come first.
        return JsonMapper.shared().readTree(printed.lines().toList().getLast()).at("/0/Status");
    }

    private String etcdctl(Object... arguments) throws IOException {
        long pid =
                processOf(node)
                        .findAny()
                        .orElseThrow(() -> new IOException(node.name() + " runs no etcd"))
                        .pid();
        List<String> options =
                List.of(Files.readString(Path.of("/proc/" + pid + "/cmdline")).split("\0", -1));
        Child command =
                workspace.spawn(
                        "commands",
                        Commands.of(
                                "etcdctl",
                                "--endpoints=" + value(options, "--advertise-client-urls="),
                                "--cacert=" + value(options, "--trusted-ca-file="),
                                "--cert=" + value(options, "--cert-file="),
                                "--key=" + value(options, "--key-file="),
                                Commands.of(arguments)));
        if (command.awaitStatus(Wait.LIMIT) != 0) {
            throw new IOException("etcdctl at " + node.name() + ": " + command.output());
        }
        return command.output();
    }

    private static String value(List<String> options, String prefix) throws IOException {
        return options.stream()
                .filter(each -> each.startsWith(prefix))
                .findAny()
                .orElseThrow(() -> new IOException("etcd runs without " + prefix))
                .substring(prefix.length());
    }
}
