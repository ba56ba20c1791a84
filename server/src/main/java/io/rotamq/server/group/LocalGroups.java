package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.Futures;
import io.rotamq.api.Refusals;
import io.rotamq.core.admin.SessionStatus;
import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupSnapshot;
import io.rotamq.server.admin.resource.SessionReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** This node's part of each group: its backlog, its counts and its workers' connections. */
record LocalGroups(GroupDirectory groups, String nodeName) {
    /** The groups to describe, and the client identifiers of the workers to include. */
    record Selection(List<GroupName> groups, Set<String> members) {}

    /** The size of each backlog that is not empty, by group. */
    JsonNode backlogs() {
        ObjectNode sizes = ApiJson.MAPPER.createObjectNode();
        groups.node()
                .forEachGroup(group -> {
                    int pending = group.pending();
                    if (pending > 0) {
                        sizes.put(GroupName.of(group).toString(), pending);
                    }
                });
        return sizes;
    }

    /**
     * By group, its {@code summary}, its {@code load} and its {@code members} by client identifier.
     */
    JsonNode describe(Selection selection) throws ApiException {
        Map<String, Integer> queued = new HashMap<>();
        new SessionReader(groups.node().admin())
                .read(List.copyOf(selection.members()), SessionStatus::of)
                .forEach(session -> queued.put(session.clientId(), session.queued()));
        Map<String, Object> parts = new HashMap<>();
        for (GroupName name : selection.groups()) {
            Group group = groups.find(name);
            GroupSnapshot snapshot = groups.snapshot(name);
            parts.put(
                    name.toString(),
                    Map.of(
                            "summary",
                                    GroupViews.summary(snapshot, group, groups.node().pageBudget()),
                            "load", GroupFigures.of(snapshot),
                            "paused-workers",
                                    groups.node().streams().pausedWorkers().of(name.toString()),
                            "members",
                                    group == null
                                            ? Map.of()
                                            : workers(
                                                    group, snapshot, selection.members(), queued)));
        }
        return ApiJson.MAPPER.valueToTree(parts);
    }

    private Map<String, Object> workers(
            Group group, GroupSnapshot snapshot, Set<String> selected, Map<String, Integer> queued)
            throws ApiException {
        Map<String, Long> backlogs =
                selected.isEmpty() || group.pending() == 0
                        ? Map.of()
                        : Futures.call(then ->
                                groups.node()
                                        .admin()
                                        .shard(group.owner())
                                        .backlogs(group, selected, then));
        Map<String, Object> workers = new HashMap<>();
        for (GroupSnapshot.WorkerSnapshot worker : snapshot.workers()) {
            if (selected.contains(worker.clientId())) {
                Map<String, Object> view = GroupViews.worker(worker, nodeName);
                view.put("queued", queued.getOrDefault(worker.clientId(), 0));
                view.put("backlog", backlogs.getOrDefault(worker.clientId(), 0L));
                workers.put(worker.clientId(), view);
            }
        }
        return workers;
    }

    /**
     * Drops the oldest messages, but no more than the backlog holds now, so that it ends under
     * load; -1 if there is no such group.
     */
    long purge(GroupName name, long most) throws ApiException {
        Group group = groups.find(name);
        if (group == null) {
            return -1;
        }
        ShardAdmin owner = groups.node().admin().shard(group.owner());
        long limit = Math.min(most, group.pending());
        long purged = 0;
        boolean more = true;
        while (more && purged < limit) {
            long left = limit - purged;
            ShardAdmin.Purged batch = Futures.call(then -> owner.purge(group, left, then));
            Refusals.check(batch.outcome(), "the backlog");
            purged += batch.messages();
            more = batch.more();
        }
        return purged;
    }
}
