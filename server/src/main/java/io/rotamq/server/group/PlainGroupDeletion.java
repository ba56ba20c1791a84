package io.rotamq.server.group;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.Futures;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Refusals;
import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.admin.Outcome;
import io.rotamq.core.share.GroupSnapshot;
import java.time.Duration;
import java.util.List;

/**
 * Deletes a plain group whose members are all offline, by ending their subscriptions on every node.
 * Sessions that hold anything else stay.
 */
final class PlainGroupDeletion {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final LocalGroups local;
    private final NodeQuery<GroupName, Use> use;
    private final NodeQuery<GroupName, Long> end;

    /** One node's part of a group. */
    record Use(long members, long connected, long jobs) {}

    PlainGroupDeletion(GroupDirectory groups, Nodes nodes) {
        this.local = new LocalGroups(groups, nodes.local());
        this.use = nodes.register("group-use", GroupName.class, Use.class, this::localUse);
        this.end = nodes.register("end-group", GroupName.class, Long.class, this::endHere);
    }

    /** Returns the members and the unfinished jobs that it had. */
    Use delete(GroupName name, boolean discard) throws ApiException {
        List<Use> parts = all(use.askAll(name, TIMEOUT), "nothing was deleted");
        long jobs = parts.stream().mapToLong(Use::jobs).sum();
        if (parts.stream().anyMatch(each -> each.connected() > 0)) {
            throw ApiException.conflict(
                    name + " is not durable, and has connected workers; stop them first");
        }
        if (parts.stream().allMatch(each -> each.members() == 0)) {
            throw ApiException.conflict(
                    name
                            + " is not durable, and only its dead letters are left; discard them"
                            + " with rotamq groups dead-letters "
                            + name.argument());
        }
        if (jobs > 0 && !discard) {
            throw ApiException.conflict(
                    "%s has unfinished jobs (%d); let its workers finish, or give the jobs up with --discard"
                            .formatted(name, jobs));
        }
        List<Long> ended = all(end.askAll(name, TIMEOUT), "the group may still exist");
        return new Use(ended.stream().mapToLong(Long::longValue).sum(), 0, jobs);
    }

    private static <T> List<T> all(Answers<T> answers, String otherwise) throws ApiException {
        if (!answers.unreachable().isEmpty()) {
            throw ApiException.unavailable(
                    "these nodes did not reply, or need a newer RotaMQ, so %s: %s"
                            .formatted(otherwise, String.join(", ", answers.unreachable())));
        }
        return List.copyOf(answers.byNode().values());
    }

    private Use localUse(GroupName name) {
        GroupSnapshot group = local.groups().snapshot(name);
        List<GroupSnapshot.MemberSnapshot> own = ownMembers(group);
        return new Use(
                own.size(),
                own.stream().filter(member -> member.connection() != null).count(),
                group.waiting().messages() + group.jobs().inflight());
    }

    /** The backlog goes first, so that it counts as purged and not as lost. */
    private long endHere(GroupName name) throws ApiException {
        local.purge(name);
        NodeAdmin admin = local.groups().node().admin();
        long ended = 0;
        for (GroupSnapshot.MemberSnapshot member : ownMembers(local.groups().snapshot(name))) {
            String id = member.clientId();
            Outcome outcome =
                    Futures.call(
                            then ->
                                    admin.shard(admin.shardOf(id))
                                            .unsubscribe(id, name.subscription(), then));
            if (outcome != Outcome.NOT_FOUND) {
                Refusals.check(outcome, Refusals.named("client", id));
                ended++;
            }
        }
        return ended;
    }

    private static List<GroupSnapshot.MemberSnapshot> ownMembers(GroupSnapshot group) {
        return group.members().stream().filter(member -> member.node() == null).toList();
    }
}
