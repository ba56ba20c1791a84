package io.rotamq.server.group;

import io.rotamq.config.lint.Problem;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.security.acl.WorkerAccess;
import io.rotamq.server.stream.LaterJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * How far a group is with a new key, filter or number of partitions.
 *
 * @param change the latest of those that wait
 * @param stream collects its new jobs
 * @param nodes those that have not confirmed the change
 */
record ChangeProgress(
        GroupDefinition.Change change,
        StreamDefinition stream,
        long earlierJobs,
        LaterJobs later,
        List<String> nodes,
        Supplier<WorkerAccess> access) {

    /** Null unless the group is changing. */
    static @Nullable ChangeProgress of(
            GroupDirectory.Durable group, GroupDirectory groups, DurableStatuses statuses) {
        Streams streams = groups.node().streams();
        List<StreamDefinition> later = streams.catalog().laterStreams(group.definition());
        if (later.isEmpty()) {
            return null;
        }
        return new ChangeProgress(
                group.definition().changes().getLast(),
                later.getLast(),
                statuses.of(group).lag(),
                statuses.later(group),
                streams.changes().awaited(group.definition()),
                groups::access);
    }

    long laterJobs() {
        return later.count();
    }

    private enum Obstacle {
        NODES,
        RESUME,
        WORKERS,
        FAILING_JOBS,
        JOBS
    }

    private Obstacle obstacle(GroupState group, int connected) {
        if (earlierJobs == 0 || !change.isSealed()) {
            return Obstacle.NODES;
        }
        if (group.paused()) {
            return Obstacle.RESUME;
        }
        if (connected == 0) {
            return Obstacle.WORKERS;
        }
        return group.failing().count() > 0 ? Obstacle.FAILING_JOBS : Obstacle.JOBS;
    }

    void describe(ObjectNode view, GroupState group, int connected) {
        view.put("filter", change.filter().toString())
                .put("key", StreamOptions.describe(stream.key()))
                .put("partitions", stream.partitions())
                .put("type", change.type().label())
                .put("stream", stream.name())
                .put("earlier-jobs", earlierJobs)
                .put("later-jobs", laterJobs())
                .put("waits-for", GroupViews.label(obstacle(group, connected)));
    }

    Problem problem(GroupState group, int connected) {
        String argument = group.name().argument();
        return new Problem(
                "changing",
                "The group is changing %s. It first finishes %s from before the change; %s%s"
                        .formatted(
                                differences(group),
                                earlierJobs == 1 ? "1 job" : earlierJobs + " jobs",
                                laterJobs() == 1
                                        ? "1 later job waits"
                                        : laterJobs() + " later jobs wait",
                                overLimit(group)),
                switch (obstacle(group, connected)) {
                    case NODES ->
                            nodes.isEmpty()
                                    ? "It goes on by itself once every partition has a leader, and"
                                            + " its earlier jobs are stored"
                                    : "It waits for an answer from "
                                            + String.join(", ", nodes)
                                            + "; see rotamq cluster status";
                    case RESUME -> "It waits until you run rotamq groups resume " + argument;
                    case WORKERS ->
                            "It waits for a worker that was started with --group, or subscribes to "
                                    + argument
                                    + missingRule(group.name());
                    case FAILING_JOBS ->
                            "It also waits for the jobs that are failing. List, retry or skip them"
                                    + " with rotamq groups jobs "
                                    + argument
                                    + " --state failing";
                    case JOBS -> "It goes on by itself when the workers have finished those";
                });
    }

    /** The earlier jobs are delivered under the old filter, which a worker's rule may not cover. */
    private String missingRule(GroupName name) {
        if (change.filter().toString().equals(name.filter())) {
            return "";
        }
        return access.get()
                .lacking(new SubscriptionFilter(name.share(), change.filter()), name.subscription())
                .map(worker ->
                        ". The access rules allow only the new filter for %s; until the change has ended, workers also need: rotamq acl add %s%s"
                                .formatted(worker.describe(), name.argument(), flags(worker)))
                .orElse("");
    }

    private static String flags(WorkerAccess.Client worker) {
        String user = worker.user();
        return (user == null
                        ? " --anonymous"
                        : user.equals("*") ? "" : " --user " + WorkerCommand.word(user))
                + (worker.id().equals("*") ? "" : " --client " + WorkerCommand.word(worker.id()));
    }

    /** The new stream has no limits until the group reads it. */
    private String overLimit(GroupState group) {
        StreamDefinition old = Objects.requireNonNull(group.stream());
        Retention limits = old.retention();
        boolean over =
                (limits.maxMessages() > 0 && later.count() > limits.maxMessages())
                        || (limits.maxBytes() > 0 && later.bytes() > limits.maxBytes());
        return over
                ? ". They exceed the limits of stream %1$s, so the oldest will be dropped when the change ends, unless you raise those with rotamq streams update %1$s"
                        .formatted(old.name())
                : "";
    }

    private String differences(GroupState group) {
        StreamDefinition old = Objects.requireNonNull(group.stream());
        List<String> parts = new ArrayList<>();
        if (!change.filter().toString().equals(group.name().filter())) {
            parts.add("the filter " + change.filter());
        }
        if (!stream.key().equals(old.key())) {
            parts.add("the key " + StreamOptions.describe(stream.key()));
        }
        if (stream.partitions() != old.partitions()) {
            parts.add(
                    stream.partitions()
                            + (stream.partitions() == 1 ? " partition" : " partitions"));
        }
        return parts.isEmpty()
                ? "back to its present key, filter and partitions"
                : "to " + String.join(" and ", parts);
    }
}
