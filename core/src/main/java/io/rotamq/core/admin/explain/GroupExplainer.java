package io.rotamq.core.admin.explain;

import io.rotamq.core.admin.explain.GroupExplanation.Decision;
import io.rotamq.core.admin.explain.GroupExplanation.Outcome;
import io.rotamq.core.admin.explain.GroupExplanation.Placement;
import io.rotamq.core.admin.explain.GroupExplanation.WorkerStatus;
import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.durablegroup.DispatchPreview;
import io.rotamq.core.plaingroup.DryRun;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Candidate;
import io.rotamq.core.plaingroup.strategy.DispatchAttempt;
import io.rotamq.core.plaingroup.strategy.DispatchResult;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.plaingroup.strategy.RoutingKeys;
import io.rotamq.core.plaingroup.strategy.SkipReason;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.UnmatchedKeys;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamDefinition;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Explains one message for the groups that it matches. */
public final class GroupExplainer {
    /** Stands if the node that decides does not answer. */
    private static final Decision ELSEWHERE =
            new Decision(Outcome.WAITS, null, "owner_unavailable");

    private static final Decision PAUSED = new Decision(Outcome.WAITS, null, "paused");

    private final Message message;
    private final @Nullable String client;

    /**
     * @param client the worker of interest; null for none
     */
    public GroupExplainer(Message message, @Nullable String client) {
        this.message = message;
        this.client = client;
    }

    /** Whether the client of interest, if any, is a worker. */
    public boolean concerns(Group group) {
        return client == null
                || workers(group).stream().anyMatch(each -> client.equals(idOf(each)));
    }

    /** A group that gets live publishes; on its owner shard. */
    public GroupExplanation live(Group group) {
        GroupSettings.Choice choice = group.settings().choice();
        RoutingKeys keys = group.ordersByKey() ? new RoutingKeys(choice.key()) : null;
        List<WorkerStatus> workers =
                workers(group).stream().map(each -> status(each, keys)).toList();
        boolean local = group.keyOwnerNode() == null;
        Decision decision = ELSEWHERE;
        if (local) {
            decision =
                    group.settings().get(GroupOption.PAUSED)
                            ? PAUSED
                            : decide(DryRun.of(group, message), keys != null, workers);
        }
        return new GroupExplanation(
                group.toString(),
                TraceEvent.label(choice.strategy()),
                null,
                group.workers().originOf(GroupOption.STRATEGY),
                decision,
                group.pending(),
                local && keys != null ? new Placement(keys.keyOf(message), null, null) : null,
                workers.size(),
                listed(workers, decision));
    }

    private static Decision decide(DryRun run, boolean keyed, List<WorkerStatus> workers) {
        DropReason drop = run.drop();
        if (drop != null) {
            return new Decision(Outcome.DROPPED, null, drop.label());
        }
        if (run.result() instanceof DispatchResult.AwaitsOwner(var owner, var _)) {
            return new Decision(Outcome.WAITS, idOf(owner), "owner_full");
        }
        if (!(run.result() instanceof DispatchResult.Chosen(var worker, var _))) {
            return new Decision(Outcome.WAITS, null, "no_member");
        }
        if (run.blocked()) {
            return blocked(idOf(worker), keyed);
        }
        return run.random() && workers.stream().filter(each -> each.obstacle() == null).count() > 1
                ? new Decision(Outcome.RANDOM, null, null)
                : new Decision(Outcome.CHOSEN, idOf(worker), null);
    }

    /** A durable group; {@code previews} lacks it unless this node leads the partition. */
    public GroupExplanation durable(
            StreamDefinition stream,
            GroupDefinition group,
            String key,
            List<DispatchPreview> previews) {
        String name = group.group().toString();
        String type = group.type().label();
        String affinity = affinity(group);
        DispatchPreview preview =
                previews.stream()
                        .filter(each -> each.definition().id() == group.id())
                        .findFirst()
                        .orElse(null);
        if (preview == null) {
            return new GroupExplanation(
                    name, type, affinity, null, ELSEWHERE, 0, null, 0, List.of());
        }
        List<WorkerStatus> workers =
                preview.workers().stream().map(GroupExplainer::worker).toList();
        Decision decision = decideDurable(preview);
        return new GroupExplanation(
                name,
                type,
                affinity,
                null,
                decision,
                preview.lag(),
                new Placement(key, stream.name(), Stream.partitionOf(key, stream.partitions())),
                workers.size(),
                listed(workers, decision));
    }

    /** A group that would get the message in a stream which it does not read yet. */
    public GroupExplanation changing(StreamDefinition stream, GroupDefinition group, String key) {
        GroupDefinition next = group.changed();
        return new GroupExplanation(
                next.group().toString(),
                next.type().label(),
                affinity(next),
                null,
                new Decision(Outcome.WAITS, null, "changing"),
                0,
                new Placement(key, stream.name(), Stream.partitionOf(key, stream.partitions())),
                0,
                List.of());
    }

    private static @Nullable String affinity(GroupDefinition group) {
        return group.type() == GroupType.KEY_SHARED
                ? TraceEvent.label(group.get(GroupOption.AFFINITY))
                : null;
    }

    private static Decision decideDurable(DispatchPreview preview) {
        GroupDefinition group = preview.definition();
        boolean keyed = group.type() == GroupType.KEY_SHARED;
        DispatchPreview.Entry next = preview.next();
        if (group.paused()) {
            return PAUSED;
        }
        if (group.usesAnyFreeWorker()
                && preview.workers().stream().anyMatch(DispatchPreview.Entry::acceptsKey)) {
            return decideWithoutAffinity(next, preview.blocked());
        }
        if (next == null) {
            boolean skipped =
                    keyed
                            && !preview.workers().isEmpty()
                            && group.get(GroupOption.UNMATCHED_KEYS) != UnmatchedKeys.HOLD;
            return skipped
                    ? new Decision(Outcome.DROPPED, null, DropReason.KEY_FILTERED.label())
                    : new Decision(Outcome.WAITS, null, "no_member");
        }
        if (!next.hasCredit()) {
            return new Decision(Outcome.WAITS, next.clientId(), "owner_full");
        }
        return preview.blocked()
                ? blocked(next.clientId(), keyed)
                : new Decision(Outcome.CHOSEN, next.clientId(), null);
    }

    /** A message that waits does so for no worker in particular. */
    private static Decision decideWithoutAffinity(
            DispatchPreview.@Nullable Entry next, boolean blocked) {
        if (next == null || !next.hasCredit()) {
            return new Decision(Outcome.WAITS, null, "workers_busy");
        }
        return blocked
                ? new Decision(Outcome.WAITS, null, "key_in_flight")
                : new Decision(Outcome.CHOSEN, next.clientId(), null);
    }

    private static Decision blocked(String owner, boolean keyed) {
        return keyed
                ? new Decision(Outcome.WAITS, owner, "key_in_flight")
                : new Decision(Outcome.WAITS, null, "backlog");
    }

    private static WorkerStatus worker(DispatchPreview.Entry worker) {
        String full = worker.hasCredit() ? null : TraceEvent.label(SkipReason.WINDOW_FULL);
        return new WorkerStatus(
                worker.clientId(),
                worker.node(),
                worker.acceptsKey() ? full : DropReason.KEY_FILTERED.label());
    }

    private WorkerStatus status(Candidate worker, @Nullable RoutingKeys keys) {
        return new WorkerStatus(idOf(worker), worker.recipient().node(), obstacle(worker, keys));
    }

    private @Nullable String obstacle(Candidate worker, @Nullable RoutingKeys keys) {
        if (keys != null && !keys.isAcceptedBy(worker, message)) {
            return DropReason.KEY_FILTERED.label();
        }
        if (keys != null && worker.grant().qos() == 0) {
            return TraceEvent.label(SkipReason.QOS_TOO_LOW);
        }
        DispatchAttempt attempt = DispatchAttempt.dryRun(message);
        return attempt.tryWorker(worker) ? null : TraceEvent.label(attempt.reason(0));
    }

    /** Of a large group: the chosen worker, the client of interest, then those passed over. */
    private List<WorkerStatus> listed(List<WorkerStatus> workers, Decision decision) {
        if (workers.size() <= GroupExplanation.MAX_CANDIDATES) {
            return workers;
        }
        return workers.stream()
                .sorted(
                        Comparator.comparing((WorkerStatus each) ->
                                        !each.client().equals(decision.client())
                                                && !each.client().equals(client))
                                .thenComparing(each -> each.obstacle() == null))
                .limit(GroupExplanation.MAX_CANDIDATES)
                .toList();
    }

    private static List<Candidate> workers(Group group) {
        Roster roster = group.roster();
        return IntStream.range(0, roster.size())
                .mapToObj(roster::worker)
                .filter(each -> !each.recipient().isPlaceholder())
                .toList();
    }

    private static String idOf(Candidate worker) {
        return worker.recipient().clientId();
    }
}
