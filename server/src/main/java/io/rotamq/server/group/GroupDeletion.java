package io.rotamq.server.group;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Futures;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Refusals;
import io.rotamq.api.consent.Consent;
import io.rotamq.api.consent.Loss;
import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.admin.Outcome;
import io.rotamq.core.plaingroup.GroupSnapshot;
import io.rotamq.core.stream.model.StreamException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a group of either kind. A plain one, whose workers must all be offline, goes by ending
 * their subscriptions on every node. Sessions that hold anything else stay.
 */
final class GroupDeletion {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final GroupDirectory groups;
    private final LocalGroups local;
    private final NodeQuery<GroupName, Use> use;
    private final NodeQuery<GroupName, Long> end;

    /** One node's part of a group. */
    record Use(long members, long connected, long jobs) {}

    record Deleted(
            String deleted, @Nullable String deletedStream, long dropped, List<String> warnings) {}

    GroupDeletion(GroupDirectory groups, Nodes nodes) {
        this.groups = groups;
        this.local = new LocalGroups(groups, nodes.local());
        this.use = nodes.register("group-use", GroupName.class, Use.class, this::localUse);
        this.end = nodes.register("end-group", GroupName.class, Long.class, this::endHere);
    }

    Object delete(ApiRequest request) throws ApiException, IOException {
        Consent consent = Consent.of(request);
        return new MoveRetry(groups).write(groups.resolve(request), name -> delete(name, consent));
    }

    private Object delete(GroupName name, Consent consent) throws ApiException, IOException {
        GroupDirectory.Durable durable = groups.durable(name);
        if (durable != null) {
            return consent.run(
                    () -> groups.losses(copy -> copy.discard(name.subscription())),
                    () -> deleteDurable(name, durable, consent.limit() > 0));
        }
        long jobs = jobsOfPlain(name);
        return consent.run(
                () -> List.of(Loss.ofJobs(name.subscription(), jobs, true, "unfinished job")),
                () -> deletePlain(name, jobs));
    }

    private Deleted deleteDurable(GroupName name, GroupDirectory.Durable durable, boolean discard)
            throws ApiException, StreamException {
        GroupChanges changes = new GroupChanges(groups);
        Pools.Deletion deletion = changes.pools().delete(name.subscription(), discard);
        changes.rules().forgetOtherNames(durable.definition());
        return new Deleted(
                name.toString(),
                deletion.stream(),
                deletion.dropped(),
                groups.find(name) == null
                        ? List.of()
                        : List.of("Its workers stay subscribed, as a plain group"));
    }

    /** Refuses a group that cannot be deleted. */
    private long jobsOfPlain(GroupName name) throws ApiException {
        List<Use> parts = all(use.askAll(name, TIMEOUT), "nothing was deleted");
        long jobs = parts.stream().mapToLong(Use::jobs).sum();
        if (parts.stream().anyMatch(each -> each.connected() > 0)) {
            throw ApiException.conflict(
                    name + " is not durable, and has connected workers; stop them first");
        }
        if (parts.stream().allMatch(each -> each.members() == 0)) {
            throw ApiException.conflict(
                    name
                            + " has been deleted, and only its dead letters are left; discard them"
                            + " with rotamq groups dead-letters "
                            + name.argument());
        }
        return jobs;
    }

    private Deleted deletePlain(GroupName name, long jobs) throws ApiException {
        long ended =
                all(end.askAll(name, TIMEOUT), "the group may still exist").stream()
                        .mapToLong(Long::longValue)
                        .sum();
        return new Deleted(
                name.toString(),
                null,
                jobs,
                List.of(
                        "Offline clients that have lost this subscription, and are not told so: "
                                + ended));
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
        List<GroupSnapshot.WorkerSnapshot> own = ownWorkers(group);
        return new Use(
                own.size(),
                own.stream().filter(worker -> worker.connection() != null).count(),
                group.waiting().messages() + group.jobs().inflight());
    }

    /** The backlog goes first, so that it counts as purged and not as lost. */
    private long endHere(GroupName name) throws ApiException {
        local.purge(name, Long.MAX_VALUE);
        NodeAdmin admin = local.groups().node().admin();
        long ended = 0;
        for (GroupSnapshot.WorkerSnapshot worker : ownWorkers(local.groups().snapshot(name))) {
            String id = worker.clientId();
            Outcome outcome =
                    Futures.call(then ->
                            admin.shard(admin.shardOf(id))
                                    .unsubscribe(id, name.subscription(), then));
            if (outcome != Outcome.NOT_FOUND) {
                Refusals.check(outcome, Refusals.named("client", id));
                ended++;
            }
        }
        return ended;
    }

    private static List<GroupSnapshot.WorkerSnapshot> ownWorkers(GroupSnapshot group) {
        return group.workers().stream().filter(worker -> worker.node() == null).toList();
    }
}
