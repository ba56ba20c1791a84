package io.rotamq.core.explain;

import io.rotamq.core.explain.GroupExplanation.Decision;
import io.rotamq.core.explain.GroupExplanation.MemberStatus;
import io.rotamq.core.explain.GroupExplanation.Outcome;
import io.rotamq.core.explain.GroupExplanation.Placement;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.UnmatchedKeys;
import io.rotamq.core.share.DryRun;
import io.rotamq.core.share.Group;
import io.rotamq.core.strategy.Candidate;
import io.rotamq.core.strategy.DispatchAttempt;
import io.rotamq.core.strategy.DispatchResult;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Roster;
import io.rotamq.core.strategy.RoutingKeys;
import io.rotamq.core.strategy.SkipReason;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.dispatch.DispatchPreview;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionType;
import io.rotamq.core.trace.TraceEvent;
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
     * @param client the member of interest; null for none
     */
    public GroupExplainer(Message message, @Nullable String client) {
        this.message = message;
        this.client = client;
    }

    /** Whether the client of interest, if any, is a member. */
    public boolean concerns(Group group) {
        return client == null
                || members(group).stream().anyMatch(each -> client.equals(idOf(each)));
    }

    /** A group that gets live publishes; on its owner shard. */
    public GroupExplanation live(Group group) {
        GroupSettings.Choice choice = group.settings().choice();
        RoutingKeys keys = group.ordersByKey() ? new RoutingKeys(choice.key()) : null;
        List<MemberStatus> members =
                members(group).stream().map(each -> status(each, keys)).toList();
        boolean local = group.keyOwnerNode() == null;
        Decision decision = ELSEWHERE;
        if (local) {
            decision =
                    group.settings().get(GroupOption.PAUSED)
                            ? PAUSED
                            : decide(DryRun.of(group, message), keys != null, members);
        }
        return new GroupExplanation(
                group.toString(),
                TraceEvent.label(choice.strategy()),
                null,
                group.members().originOf(GroupOption.STRATEGY),
                decision,
                group.pending(),
                local && keys != null ? new Placement(keys.keyOf(message), null, null) : null,
                members.size(),
                listed(members, decision));
    }

    private static Decision decide(DryRun run, boolean keyed, List<MemberStatus> members) {
        DropReason drop = run.drop();
        if (drop != null) {
            return new Decision(Outcome.DROPPED, null, drop.label());
        }
        if (run.result() instanceof DispatchResult.AwaitsOwner(var owner, var _)) {
            return new Decision(Outcome.WAITS, idOf(owner), "owner_full");
        }
        if (!(run.result() instanceof DispatchResult.Chosen(var member, var _))) {
            return new Decision(Outcome.WAITS, null, "no_member");
        }
        if (run.blocked()) {
            return blocked(idOf(member), keyed);
        }
        return run.random() && members.stream().filter(each -> each.obstacle() == null).count() > 1
                ? new Decision(Outcome.RANDOM, null, null)
                : new Decision(Outcome.CHOSEN, idOf(member), null);
    }

    /** A durable subscription; {@code previews} lacks it unless this node leads the partition. */
    public GroupExplanation durable(
            StreamDefinition stream,
            SubscriptionDefinition subscription,
            String key,
            List<DispatchPreview> previews) {
        String name = subscription.group().toString();
        String type = subscription.type().label();
        String affinity = affinity(subscription);
        DispatchPreview preview =
                previews.stream()
                        .filter(each -> each.subscription().id() == subscription.id())
                        .findFirst()
                        .orElse(null);
        if (preview == null) {
            return new GroupExplanation(
                    name, type, affinity, null, ELSEWHERE, 0, null, 0, List.of());
        }
        List<MemberStatus> members =
                preview.consumers().stream().map(GroupExplainer::consumer).toList();
        Decision decision = decideDurable(preview);
        return new GroupExplanation(
                name,
                type,
                affinity,
                null,
                decision,
                preview.lag(),
                new Placement(key, stream.name(), Stream.partitionOf(key, stream.partitions())),
                members.size(),
                listed(members, decision));
    }

    /** A group that would get the message in a stream which it does not read yet. */
    public GroupExplanation changing(
            StreamDefinition stream, SubscriptionDefinition group, String key) {
        SubscriptionDefinition next = group.changed();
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

    private static @Nullable String affinity(SubscriptionDefinition group) {
        return group.type() == SubscriptionType.KEY_SHARED
                ? TraceEvent.label(group.get(GroupOption.AFFINITY))
                : null;
    }

    private static Decision decideDurable(DispatchPreview preview) {
        SubscriptionDefinition subscription = preview.subscription();
        boolean keyed = subscription.type() == SubscriptionType.KEY_SHARED;
        DispatchPreview.Entry next = preview.next();
        if (subscription.paused()) {
            return PAUSED;
        }
        if (subscription.usesAnyFreeWorker()
                && preview.consumers().stream().anyMatch(DispatchPreview.Entry::acceptsKey)) {
            return decideWithoutAffinity(next, preview.blocked());
        }
        if (next == null) {
            boolean skipped =
                    keyed
                            && !preview.consumers().isEmpty()
                            && subscription.get(GroupOption.UNMATCHED_KEYS) != UnmatchedKeys.HOLD;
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

    private static MemberStatus consumer(DispatchPreview.Entry consumer) {
        String full = consumer.hasCredit() ? null : TraceEvent.label(SkipReason.WINDOW_FULL);
        return new MemberStatus(
                consumer.clientId(),
                consumer.node(),
                consumer.acceptsKey() ? full : DropReason.KEY_FILTERED.label());
    }

    private MemberStatus status(Candidate member, @Nullable RoutingKeys keys) {
        return new MemberStatus(idOf(member), member.recipient().node(), obstacle(member, keys));
    }

    private @Nullable String obstacle(Candidate member, @Nullable RoutingKeys keys) {
        if (keys != null && !keys.isAcceptedBy(member, message)) {
            return DropReason.KEY_FILTERED.label();
        }
        if (keys != null && member.grant().qos() == 0) {
            return TraceEvent.label(SkipReason.QOS_TOO_LOW);
        }
        DispatchAttempt attempt = DispatchAttempt.dryRun(message);
        return attempt.tryMember(member) ? null : TraceEvent.label(attempt.reason(0));
    }

    /** Of a large group: the chosen member, the client of interest, then those passed over. */
    private List<MemberStatus> listed(List<MemberStatus> members, Decision decision) {
        if (members.size() <= GroupExplanation.MAX_CANDIDATES) {
            return members;
        }
        return members.stream()
                .sorted(
                        Comparator.comparing(
                                        (MemberStatus each) ->
                                                !each.client().equals(decision.client())
                                                        && !each.client().equals(client))
                                .thenComparing(each -> each.obstacle() == null))
                .limit(GroupExplanation.MAX_CANDIDATES)
                .toList();
    }

    private static List<Candidate> members(Group group) {
        Roster roster = group.roster();
        return IntStream.range(0, roster.size())
                .mapToObj(roster::member)
                .filter(each -> !each.recipient().isPlaceholder())
                .toList();
    }

    private static String idOf(Candidate member) {
        return member.recipient().clientId();
    }
}
