package io.rotamq.server.monitoring.explain;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiJson;
import io.rotamq.core.admin.explain.Exclusion;
import io.rotamq.core.admin.explain.ExpectedDelivery;
import io.rotamq.core.admin.explain.GroupExplanation;
import io.rotamq.core.admin.explain.GroupExplanation.Decision;
import io.rotamq.core.admin.explain.GroupExplanation.WorkerStatus;
import io.rotamq.core.admin.explain.SessionExplanation;
import io.rotamq.core.admin.trace.TraceEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Merges the nodes' explanations into the API's answer. */
final class ExplanationView {
    static final String REFUSED = "The publish would be refused.";

    private static final String SEVERAL_IDENTIFIERS =
            "; Node-RED 4 and libmosquitto 2.0.11 cannot take several identifiers, so they need"
                    + " subscriptions.overlap: auto";

    private final ExplainQuery query;
    private final Answers<NodeExplanation> answers;

    /** Where the publish would arrive: each node has its own cursors and backlogs. */
    private final String ingress;

    private @Nullable String sessionNode;
    private SessionExplanation session =
            new SessionExplanation(false, List.of(), Map.of(), List.of());

    ExplanationView(ExplainQuery query, Answers<NodeExplanation> answers, String local) {
        this.query = query;
        this.answers = answers;
        this.ingress =
                answers.byNode().entrySet().stream()
                        .filter(each -> each.getValue().hasPublisher())
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse(local);
        for (var each : answers.byNode().entrySet()) {
            SessionExplanation found = each.getValue().session();
            // During a migration two nodes have the session.
            if (found != null && !session.connected()) {
                session = found;
                sessionNode = each.getKey();
            }
        }
    }

    ObjectNode json() {
        NodeExplanation atIngress = Objects.requireNonNull(answers.byNode().get(ingress));
        Exclusion refusal = atIngress.refusal();
        List<ObjectNode> deliveries =
                refusal != null
                        ? List.of()
                        : session.deliveries().stream().map(ExplanationView::delivery).toList();
        List<ObjectNode> groups = refusal != null ? List.of() : groups(atIngress);
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("topic", query.topic());
        json.put("qos", query.qos());
        json.put("client", query.client());
        json.put("node", sessionNode);
        json.put("connected", session.connected());
        json.put("ingress", ingress);
        json.put("text", refusal != null ? REFUSED : summary(groups, atIngress));
        json.put("deliveries", deliveries);
        if (refusal == null && query.client() == null) {
            List<Map<String, String>> listed = subscribers();
            json.put("subscribers", listed);
            json.put("more-subscribers", subscriberCount() - listed.size());
        }
        json.put("stored", refusal != null ? null : atIngress.stream());
        json.put("streams", refusal != null ? List.of() : atIngress.placements());
        json.put("groups", groups);
        json.put("more-groups", refusal != null ? 0 : atIngress.moreGroups());
        json.put("excluded", refusal != null ? List.of(refusal) : excluded());
        json.put("unreachable", answers.unreachable());
        return Views.object(json);
    }

    private List<Exclusion> excluded() {
        if (query.client() == null || sessionNode != null) {
            return session.excluded();
        }
        String where = answers.unreachable().isEmpty() ? "" : " on the nodes that replied";
        return List.of(new Exclusion("no_session", null, "the client has no session" + where));
    }

    private List<Map<String, String>> subscribers() {
        List<Map<String, String>> all = new ArrayList<>();
        answers.byNode()
                .forEach((node, answer) -> {
                    NodeExplanation.Subscribers found = answer.subscribers();
                    if (found != null) {
                        found.clients()
                                .forEach(client ->
                                        all.add(
                                                new TreeMap<>(
                                                        Map.of(
                                                                "client", client,
                                                                "node", node))));
                    }
                });
        return all.stream().limit(NodeExplanation.MAX_SUBSCRIBERS).toList();
    }

    private long subscriberCount() {
        return answers.byNode().values().stream()
                .map(NodeExplanation::subscribers)
                .filter(Objects::nonNull)
                .mapToLong(NodeExplanation.Subscribers::count)
                .sum();
    }

    private String matches(long groups, List<GroupExplanation.Placement> streams) {
        List<String> parts = new ArrayList<>();
        if (subscriberCount() > 0) {
            parts.add(Views.count(subscriberCount(), "subscriber", "subscribers"));
        }
        if (groups > 0) {
            parts.add(Views.count(groups, "group", "groups"));
        }
        streams.forEach(each -> parts.add("stream " + each.stream()));
        String last = parts.isEmpty() ? "no subscriber, group or stream" : parts.removeLast();
        return "The topic matches "
                + (parts.isEmpty() ? "" : String.join(", ", parts) + " and ")
                + last
                + ".";
    }

    private String summary(List<ObjectNode> groups, NodeExplanation atIngress) {
        String client = query.client();
        int unlisted = atIngress.moreGroups();
        if (client == null) {
            return matches(groups.size() + (long) unlisted, atIngress.placements());
        }
        if (session.deliveries().isEmpty() && groups.isEmpty() && excluded().isEmpty()) {
            return client + " would get nothing: none of its subscriptions matches.";
        }
        long certain = session.deliveries().size();
        long possible = unlisted;
        for (ObjectNode group : groups) {
            if (group.path("chosen").asString("").equals(client)) {
                certain++;
            } else if (!group.has("chosen")
                    && !group.path("outcome").asString("").equals("dropped")) {
                possible++;
            }
        }
        return client
                + " would get "
                + Views.count(certain, "copy", "copies")
                + (possible == 0 ? "." : ", and up to " + possible + " more from groups.");
    }

    private List<ObjectNode> groups(NodeExplanation atIngress) {
        Map<String, ObjectNode> groups = new TreeMap<>();
        atIngress.groups().forEach(each -> groups.put(each.group(), group(each, ingress)));
        answers.byNode()
                .forEach((node, answer) ->
                        answer.groups().stream()
                                .filter(each -> each.placement() != null)
                                .forEach(each -> groups.put(each.group(), group(each, node))));
        if (sessionNode != null || (query.client() != null && answers.unreachable().isEmpty())) {
            groups.keySet().retainAll(session.shared().keySet());
        }
        return List.copyOf(groups.values());
    }

    private ObjectNode group(GroupExplanation group, String node) {
        Decision decision = group.decision();
        ObjectNode json =
                ApiJson.MAPPER
                        .createObjectNode()
                        .put("group", group.group())
                        .put("strategy", group.strategy())
                        .put("affinity", group.affinity())
                        .put("strategy-origin", group.origin())
                        .put("outcome", TraceEvent.label(decision.outcome()))
                        .put("chosen", decision.client())
                        .put("reason", decision.reason())
                        .put("backlog", group.backlog())
                        .put("members", group.members());
        if (group.placement() != null) {
            json.setAll(Views.object(group.placement()));
        }
        json.putArray("candidates")
                .addAll(
                        group.candidates().stream()
                                .map(each -> candidate(each, decision, node))
                                .toList());
        ExpectedDelivery delivery = session.shared().get(group.group());
        if (delivery != null) {
            json.set("delivery", delivery(delivery));
        }
        return Views.object(json.put("text", text(group) + jobsHint(group)));
    }

    /** A failing job may hold its key for a day, which "unacknowledged" alone does not suggest. */
    private static String jobsHint(GroupExplanation group) {
        String reason = String.valueOf(group.decision().reason());
        return group.placement() != null
                        && group.placement().stream() != null
                        && (reason.equals("key_in_flight") || reason.equals("backlog"))
                ? "; rotamq groups jobs shows whether a failing job is the cause"
                : "";
    }

    private static String text(GroupExplanation group) {
        Decision decision = group.decision();
        boolean anyWorker = "none".equals(group.affinity());
        if (anyWorker && "key_in_flight".equals(decision.reason())) {
            return "it would go to any free worker, but an earlier message of its key is"
                    + " unacknowledged";
        }
        return switch (decision.outcome()) {
            case CHOSEN ->
                    anyWorker
                            ? "any free worker would get it; at present that is "
                                    + decision.client()
                            : decision.client() + " would get it";
            case RANDOM -> "an eligible worker would be chosen at random";
            case DROPPED -> "it would be dropped (" + decision.reason() + ")";
            case WAITS ->
                    "it would wait"
                            + (decision.client() == null ? "" : " for " + decision.client())
                            + ": "
                            + waitReason(String.valueOf(decision.reason()));
        };
    }

    private static String waitReason(String reason) {
        return switch (reason) {
            case "owner_full" -> "that worker is full, and no other may take it";
            case "workers_busy" -> "any free worker would get it, but all are busy";
            case "no_member" -> "no worker can take it now";
            case "key_in_flight" -> "an earlier message of its key is unacknowledged";
            case "backlog" -> "earlier messages come first";
            case "paused" -> "the group is paused";
            case "changing" -> "the group first finishes the jobs from before its change";
            case "owner_unavailable" -> "the node that owns its key is unavailable";
            default -> reason;
        };
    }

    private static ObjectNode candidate(WorkerStatus worker, Decision decision, String node) {
        ObjectNode json =
                ApiJson.MAPPER
                        .createObjectNode()
                        .put("client", worker.client())
                        .put("node", Objects.requireNonNullElse(worker.node(), node))
                        .put("reason", worker.obstacle());
        String obstacle = worker.obstacle() == null ? null : Views.obstacle(worker.obstacle());
        if (worker.client().equals(decision.client())) {
            return json.put("status", "chosen")
                    .put("text", obstacle == null ? "chosen" : "chosen, but " + obstacle);
        }
        return obstacle == null
                ? json.put("status", "eligible").put("text", "has room for it")
                : json.put("status", "passed_over").put("text", "passed over: " + obstacle);
    }

    private static ObjectNode delivery(ExpectedDelivery delivery) {
        ObjectNode json = Views.object(delivery);
        return json.put(
                "text",
                "QoS "
                        + delivery.qos()
                        + (delivery.retain() ? ", RETAIN" : "")
                        + (delivery.queued() ? ", queued" : "")
                        + " by "
                        + subscriptions(json)
                        + (delivery.identifiers().size() > 1 ? SEVERAL_IDENTIFIERS : ""));
    }

    private static String subscriptions(JsonNode delivery) {
        return Views.join(
                delivery.path("subscriptions"),
                each ->
                        each.path("filter").asString()
                                + (each.has("identifier")
                                        ? " (identifier " + each.path("identifier") + ")"
                                        : ""));
    }
}
