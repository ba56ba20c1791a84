package io.rotamq.server.group;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiJson;
import io.rotamq.core.plaingroup.GroupSnapshot;
import io.rotamq.core.stream.PausedWorkers;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Combines the nodes' answers to {@link LocalGroups#describe}.
 *
 * @param local the node that supplies whatever is not summed
 */
record GroupMerger(Answers<JsonNode> answers, String local) {
    private static final List<String> COUNTS =
            List.of("delivered", "acknowledged", "refused", "redispatched", "backlog");

    ObjectNode summary(GroupName name) {
        Function<JsonNode, JsonNode> select =
                answer -> answer.path(name.toString()).path("summary");
        ObjectNode view = withTotals(local, select).orElseThrow();
        for (String section : List.of("waiting", "disk", "dropped")) {
            ObjectNode sums = view.putObject(section);
            parts(select)
                    .flatMap(part -> part.path(section).propertyStream())
                    .forEach(field -> add(sums, field.getKey(), field.getValue()));
        }
        // Limits are per node, and the longest part of the backlog meets its own first.
        parts(select)
                .filter(part -> part.hasNonNull("limit"))
                .max(Comparator.comparingLong(part -> part.at("/waiting/bytes").asLong(0)))
                .ifPresent(part -> view.set("limit", part.get("limit")));
        return view;
    }

    GroupFigures load(GroupName name) {
        return parts(answer -> answer.path(name.toString()).path("load"))
                .filter(JsonNode::isObject)
                .map(part -> ApiJson.MAPPER.treeToValue(part, GroupFigures.class))
                .reduce(GroupFigures.NONE, GroupFigures::plus);
    }

    /**
     * The largest fraction of its disk quota that a node's part of the backlog uses, in memory and
     * on disk.
     */
    double diskUsed(GroupName name) {
        return parts(answer -> answer.path(name.toString()).path("summary"))
                .filter(part -> part.at("/disk/quota").asLong(0) > 0)
                .mapToDouble(part ->
                        part.at("/waiting/bytes").asDouble(0) / part.at("/disk/quota").asDouble())
                .max()
                .orElse(0);
    }

    List<PausedWorkers.Report> pausedWorkers(GroupName name) {
        return parts(answer -> answer.path(name.toString()).path("paused-workers"))
                .flatMap(JsonNode::valueStream)
                .map(report -> ApiJson.MAPPER.treeToValue(report, PausedWorkers.Report.class))
                .toList();
    }

    /** A worker's own node knows its window; the others only estimate it. */
    Optional<ObjectNode> worker(GroupName name, GroupSnapshot.WorkerSnapshot worker) {
        Function<JsonNode, JsonNode> select =
                answer -> answer.path(name.toString()).path("members").path(worker.clientId());
        return withTotals(Objects.requireNonNullElse(worker.node(), local), select)
                .or(() -> withTotals(local, select));
    }

    private Optional<ObjectNode> withTotals(String node, Function<JsonNode, JsonNode> select) {
        JsonNode answer = answers.byNode().get(node);
        if (answer == null || !(select.apply(answer) instanceof ObjectNode own)) {
            return Optional.empty();
        }
        ObjectNode view = own.deepCopy();
        COUNTS.stream()
                .filter(view::has)
                .forEach(count ->
                        view.put(
                                count,
                                parts(select).mapToLong(part -> part.path(count).asLong(0)).sum()));
        return Optional.of(view);
    }

    private Stream<JsonNode> parts(Function<JsonNode, JsonNode> select) {
        return answers.byNode().values().stream().map(select);
    }

    private static void add(ObjectNode sums, String key, JsonNode value) {
        JsonNode sum = sums.path(key);
        if (value.isBoolean()) {
            sums.put(key, sum.asBoolean(false) || value.asBoolean());
        } else if (key.equals("longest-line")) {
            sums.put(key, Math.max(sum.asLong(0), value.asLong(0)));
        } else {
            sums.put(key, sum.asLong(0) + value.asLong(0));
        }
    }
}
