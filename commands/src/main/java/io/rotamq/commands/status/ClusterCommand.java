package io.rotamq.commands.status;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.ApiCommand;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Figures;
import io.rotamq.commands.terminal.Table;
import io.rotamq.commands.terminal.WidthOption;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code rotamq cluster}. */
@Command(
        name = "cluster",
        description =
                "Creates a cluster's folder, shows or rebalances a cluster, or drains or removes a"
                        + " node.",
        addMethodSubcommands = false)
public final class ClusterCommand extends RemoteCommand.WithUsage {

    private ClusterCommand(CommandContext context) {
        super(context);
    }

    /** {@code init} and {@code recover} work on the broker's files, so its module has them. */
    public static CommandLine commandLine(CommandContext context, Object init, Object recover) {
        return new ClusterCommand(context)
                .withSubcommands(
                        init,
                        "status",
                        new DrainCommand(context),
                        new RebalanceCommand(context),
                        new Remove(context),
                        recover);
    }

    @Command(
            name = "status",
            description = "Shows nodes, links, etcd and replicas, as the broker sees them.")
    int status(@Mixin JsonOptions api, @Mixin WidthOption width) {
        return run(
                api,
                ClusterCommand::statusWithDrains,
                answer -> show(answer, width, context.out()));
    }

    private static JsonNode statusWithDrains(AdminClient broker) throws AdminClient.Failed {
        ObjectNode status = (ObjectNode) broker.get("/api/v1/cluster", Map.of());
        for (JsonNode node : status.path("nodes")) {
            if (node.at("/drain/draining").asBoolean(false)) {
                status.withObjectProperty("draining")
                        .set(node.path("node").asString(), node.path("drain"));
            }
            if (node.at("/rebalance/left").asInt(0) > 0) {
                status.withObjectProperty("rebalancing")
                        .set(node.path("node").asString(), node.path("rebalance"));
            }
        }
        return status;
    }

    static String pathOf(String node) throws AdminClient.Failed {
        if (!node.matches("[A-Za-z0-9._-]{1,64}")) {
            throw new AdminClient.Failed(
                    "\"" + Table.escapeControls(node) + "\" is not a node name", ExitStatus.USAGE);
        }
        return "/api/v1/cluster/nodes/" + node;
    }

    @Command(
            name = "remove",
            description = {
                "Moves the replicas of a node, running or dead, to the other nodes, and removes its"
                        + " etcd member.",
                "Waits until they have moved; interrupting it does not stop them."
            })
    static final class Remove extends ApiCommand {
        private static final Duration POLL = Duration.ofMillis(250);

        @Parameters(index = "0", paramLabel = "NODE", description = "Its cluster.node.")
        private String node = "";

        @Option(
                names = "--force",
                description =
                        "Accept fewer replicas than configured, or the loss of a dead node's only"
                                + " copies.")
        private boolean force;

        @Option(
                names = "--old-disk",
                description =
                        "Keep the node, and give up what only its replaced disk or missing backup"
                                + " held.")
        private boolean oldDisk;

        @Option(
                names = "--no-wait",
                description =
                        "Return once the removal is recorded. Replicas without a majority cannot"
                                + " move.")
        private boolean noWait;

        Remove(CommandContext context) {
            super(context);
        }

        @Override
        protected void execute(AdminClient broker) throws AdminClient.Failed {
            broker.delete(
                    pathOf(node),
                    Map.of("force", String.valueOf(force), "old-disk", String.valueOf(oldDisk)));
            if (oldDisk) {
                context.out().println("The old disk of " + node + " is given up");
                return;
            }
            if (noWait) {
                context.out().println("The removal of " + node + " is recorded");
                return;
            }
            String shown = "";
            for (String now = progress(broker); !now.isEmpty(); now = progress(broker)) {
                if (!now.equals(shown)) {
                    context.out().println(now);
                    context.out().flush();
                    shown = now;
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
            context.out()
                    .println(
                            node
                                    + " is removed. If it still runs, stop it: its sessions then"
                                    + " move too.");
            if (broker.get("/api/v1/cluster", Map.of()).path("etcd").has("members")) {
                context.out().println("If cluster.peers lists it, delete it there on every node.");
            }
        }

        /** Empty once its replicas have moved. */
        private String progress(AdminClient broker) throws AdminClient.Failed {
            JsonNode replication = broker.get("/api/v1/cluster", Map.of()).path("replication");
            String stalled =
                    replication.path("leaderless").asInt(0) > 0
                            ? "; some groups have no leader"
                            : "";
            return replication
                    .path("nodes")
                    .valueStream()
                    .filter(each ->
                            text(each, "node").equals(node)
                                    && text(each, "state").equals("draining"))
                    .map(each ->
                            "Removing %s: %s replicas left%s"
                                    .formatted(node, text(each, "replicas"), stalled))
                    .findAny()
                    .orElse("");
        }
    }

    private static void show(JsonNode status, WidthOption width, PrintWriter out) {
        if (!status.path("enabled").asBoolean(false)) {
            out.println("The broker is standalone: cluster.enabled is false");
            return;
        }
        String problem = text(status, "problem");
        Table summary = new Table("NODE", text(status, "node"));
        summary.add("state", problem.isEmpty() ? "serving" : "degraded: " + problem);
        status.path("draining")
                .forEachEntry((node, drain) ->
                        summary.add(
                                "draining",
                                Table.escapeControls(node) + ": " + DrainCommand.progress(drain)));
        status.path("rebalancing")
                .forEachEntry((node, part) ->
                        summary.add("rebalancing", RebalanceCommand.partOf(node, part)));
        addEtcd(status.path("etcd"), summary);
        summary.add("records", records(status));
        summary.add("sessions", text(status, "session-owners") + " with a known owner");
        JsonNode damaged = status.path("replication").path("set-aside");
        if (!damaged.isEmpty()) {
            summary.add(
                    "damaged",
                    String.join(", ", damaged.valueStream().map(JsonNode::asString).toList())
                            + ": rebuilt; check the disk, then empty replication/damaged in the"
                            + " data directory");
        }
        summary.print(out);
        out.println();
        peers(status.path("peers"), width, out);
        if (status.has("replication")) {
            replication(status.path("replication"), out);
        }
    }

    private static void addEtcd(JsonNode etcd, Table summary) {
        summary.add(
                "etcd",
                (etcd.path("serving").asBoolean(false) ? "serving" : "unreachable")
                        + ", revision "
                        + text(etcd, "revision")
                        + ", watch lag "
                        + text(etcd, "watch-lag-ms")
                        + " ms, "
                        + text(etcd, "requests")
                        + " requests, "
                        + text(etcd, "leases-lost")
                        + " leases lost");
        if (etcd.has("members")) {
            summary.add(
                    "etcd members",
                    etcd.path("members")
                            .valueStream()
                            .map(member -> text(member, "node") + " " + text(member, "state"))
                            .collect(Collectors.joining(", ")));
        }
        String leader = etcd.path("leader").asString("");
        if (!leader.isEmpty()) {
            summary.add("etcd leader", Table.escapeControls(leader));
        }
    }

    private static String records(JsonNode status) {
        long unconfirmed = status.path("facts-not-held").asLong(0);
        return "%s from other nodes, %s from this node%s"
                .formatted(
                        text(status, "facts-of-others"),
                        text(status, "facts-announced"),
                        unconfirmed > 0 ? ", " + unconfirmed + " not yet confirmed by etcd" : "");
    }

    private static void replication(JsonNode replication, PrintWriter out) {
        Table nodes = new Table("NODE", "REPLICATION ADDRESS", "STATE", "REPLICAS", "LEADERS");
        for (JsonNode node : replication.path("nodes").values()) {
            nodes.add(
                    text(node, "node"),
                    text(node, "address"),
                    text(node, "state"),
                    text(node, "replicas"),
                    text(node, "leaders"));
        }
        Table groups = new Table("RAFT GROUP", "LEADER", "TERM", "REPLICAS");
        for (JsonNode group : replication.path("groups").values()) {
            groups.add(
                    text(group, "name"),
                    text(group, "leader"),
                    text(group, "term"),
                    group.path("replicas")
                            .valueStream()
                            .map(ClusterCommand::replica)
                            .collect(Collectors.joining(", ")));
        }
        out.println();
        nodes.print(out);
        out.println();
        groups.print(out);
        out.println(
                text(replication, "under-replicated")
                        + " under-replicated, "
                        + text(replication, "leaderless")
                        + " without a leader");
    }

    private static String replica(JsonNode replica) {
        long lag = replica.path("lag").asLong(0);
        return text(replica, "node")
                + " "
                + text(replica, "state")
                + (lag > 0 ? " (lag " + lag + ")" : "");
    }

    private static void peers(JsonNode peers, WidthOption width, PrintWriter out) {
        Table table =
                new Table(
                        "PEER",
                        "ADDRESS",
                        "VERSION",
                        "REGISTERED",
                        "LINK",
                        "BREAKER",
                        "MEMBERS",
                        "QUEUED",
                        "RTT MS",
                        "SENT",
                        "RECEIVED",
                        "LAST FAILURE");
        for (JsonNode peer : peers.values()) {
            table.add(
                    text(peer, "node"),
                    text(peer, "address"),
                    text(peer, "software"),
                    peer.path("registered").asBoolean(false) ? "yes" : "no",
                    link(peer),
                    text(peer, "breaker"),
                    text(peer, "members"),
                    Figures.size(peer.path("queued-bytes")),
                    text(peer, "round-trip-ms"),
                    text(peer, "frames-sent"),
                    text(peer, "frames-received"),
                    text(peer, "last-failure"));
        }
        width.listing()
                .optional("MEMBERS", "SENT", "RECEIVED")
                .freeText("LAST FAILURE")
                .print(table, out);
        out.println(peers.size() + (peers.size() == 1 ? " peer" : " peers"));
    }

    private static String link(JsonNode peer) {
        String link = peer.path("reachable").asBoolean(false) ? "up" : "down";
        return peer.path("beyond-limit").asBoolean(false) ? link + ", groups only" : link;
    }

    private static String text(JsonNode node, String name) {
        return Table.escapeControls(node.path(name).asString(""));
    }
}
