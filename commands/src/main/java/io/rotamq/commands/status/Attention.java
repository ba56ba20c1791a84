package io.rotamq.commands.status;

import io.rotamq.commands.remote.AdminClient;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** What needs an operator, from the routes behind the dashboard's "Needs attention". */
final class Attention {
    private static final String MAX_GROUPS = "20";

    private final AdminClient broker;
    private final Set<Problem> problems = new LinkedHashSet<>();

    /**
     * @param fix empty if there is no advice
     */
    record Problem(String where, String text, String fix) {}

    private Attention(AdminClient broker) {
        this.broker = broker;
    }

    /** Without the lost messages, which the overview has. */
    static List<Problem> of(AdminClient broker) {
        Attention attention = new Attention(broker);
        attention.addCluster(attention.ask("/api/v1/cluster", Map.of()));
        attention
                .ask("/api/v1/refusals", Map.of("limit", "1"))
                .path("problems")
                .forEach(problem ->
                        attention.add("client " + problem.path("client-id").asString(), problem));
        attention.ask("/api/v1/bridges", Map.of()).path("items").forEach(attention::addBridge);
        JsonNode troubled =
                attention.ask(
                        "/api/v1/groups",
                        Map.of("problems", "true", "sort", "backlog", "limit", MAX_GROUPS));
        JsonNode largest =
                attention.ask("/api/v1/groups", Map.of("sort", "backlog", "limit", MAX_GROUPS));
        // A group may be in both answers, with figures that differ by a moment.
        Set<String> seen = new HashSet<>();
        Stream.concat(troubled.path("items").valueStream(), largest.path("items").valueStream())
                .filter(group -> seen.add(where(group)))
                .forEach(attention::addGroup);
        attention
                .ask("/api/v1/history/growing", Map.of())
                .path("items")
                .forEach(attention::addGrowth);
        troubled.path("problems").forEach(problem -> attention.add("settings", problem));
        int unlisted = troubled.path("total").asInt(0) - troubled.path("items").size();
        if (unlisted > 0) {
            attention.add(
                    "groups",
                    unlisted + " more have problems",
                    "See rotamq groups list --problems.");
        }
        return List.copyOf(attention.problems);
    }

    /** What cannot be checked is a problem too, and hides no other. */
    private JsonNode ask(String path, Map<String, String> query) {
        try {
            return broker.get(path, query);
        } catch (AdminClient.Failed e) {
            add(path, "Not checked: " + e.getMessage(), "");
            return MissingNode.getInstance();
        }
    }

    private void addCluster(JsonNode cluster) {
        String see = "See rotamq cluster status.";
        for (JsonNode down : cluster.path("down")) {
            add(
                    "node " + down.path("node").asString(),
                    "Down since " + down.path("since").asString("before this node started"),
                    "");
        }
        for (JsonNode node : cluster.path("unreachable")) {
            String where = "node " + node.asString();
            if (problems.stream().noneMatch(known -> known.where().equals(where))) {
                add(where, "It does not reply", see);
            }
        }
        int leaderless = cluster.at("/replication/leaderless").asInt(0);
        if (leaderless > 0) {
            add("cluster", "Raft groups without a leader: " + leaderless, see);
        }
        int underReplicated = cluster.at("/replication/under-replicated").asInt(0);
        if (underReplicated > 0) {
            add("cluster", "Raft groups with too few replicas in sync: " + underReplicated, see);
        }
        cluster.path("file-problems")
                .forEach(problem -> add("node " + problem.path("node").asString(), problem));
        for (JsonNode node : cluster.path("nodes")) {
            String health = node.path("health").asString();
            String name = node.path("node").asString();
            if (node.at("/drain/draining").asBoolean(false)) {
                add(
                        "node " + name,
                        health,
                        (node.at("/drain/restart/safe").asBoolean(false)
                                        ? "Restart it"
                                        : "Wait until it can be restarted")
                                + ", or run rotamq cluster drain "
                                + name
                                + " --cancel.");
            } else if (!health.equals("ready")) {
                add("node " + name, health, "");
            }
            Stream.of("admission", "certificates")
                    .flatMap(parts -> node.path(parts).valueStream())
                    .filter(part -> part.hasNonNull("problem"))
                    .forEach(part -> add("node " + name, part.path("problem")));
            if (node.path("retained").hasNonNull("problem")) {
                add("node " + name, node.at("/retained/problem"));
            }
        }
    }

    private void addBridge(JsonNode bridge) {
        String name = bridge.path("name").asString();
        String where = "bridge " + name;
        String queued = "Queued messages: " + bridge.at("/queue/messages").asLong(0) + ".";
        if (!bridge.path("problem").asString("").isEmpty()) {
            add(where, bridge.path("problem").asString(), queued);
        }
        if (bridge.hasNonNull("blocking")) {
            add(
                    where,
                    "A message on " + bridge.at("/blocking/topic").asString() + " fails",
                    "To give it up, run rotamq bridges skip " + name + ".");
        }
        if (bridge.path("state").asString().equals("paused")) {
            add(where, "Paused. " + queued, "Run rotamq bridges resume " + name + ".");
        }
        long letters = bridge.path("dead-letters").asLong(0);
        if (letters > 0) {
            add(where, "Dead letters: " + letters, "Redrive or discard them.");
        }
    }

    private void addGroup(JsonNode group) {
        group.path("problems").forEach(problem -> add(where(group), problem));
        if (group.at("/waiting/slow-limit-reached").asBoolean(false)) {
            add(
                    where(group),
                    "Slowing the publishers has not helped, so they are refused while the backlog"
                            + " is full",
                    "Start workers, or look for a stuck one. If the group is abandoned, delete"
                            + " it.");
        } else if (group.at("/waiting/publishers-slowed").asBoolean(false)) {
            add(
                    where(group),
                    "Publishers are being slowed",
                    "Add workers, or look for a stuck one.");
        }
    }

    private void addGrowth(JsonNode group) {
        add(
                where(group),
                "The backlog grew from %d to %d in the last minute"
                        .formatted(group.path("from").asLong(), group.path("to").asLong()),
                "Add workers, up to the number that rotamq groups show says could be busy.");
    }

    private static String where(JsonNode group) {
        return "group %s (%s)"
                .formatted(group.path("share").asString(), group.path("filter").asString());
    }

    private void add(String where, JsonNode problem) {
        add(where, problem.path("text").asString(), problem.path("fix").asString(""));
    }

    private void add(String where, String text, String fix) {
        problems.add(new Problem(where, text, fix));
    }
}
