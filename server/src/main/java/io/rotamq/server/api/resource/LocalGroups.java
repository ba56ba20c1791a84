package io.rotamq.server.api.resource;

import io.rotamq.core.Node;
import io.rotamq.core.admin.SessionStatus;
import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.GroupSnapshot;
import io.rotamq.server.api.ApiException;
import io.rotamq.server.api.ApiJson;
import io.rotamq.server.api.Futures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** This node's part of each group: its backlog, its counts and its members' connections. */
record LocalGroups(Node node, String nodeName) {
    /** The groups to describe, and the client identifiers of the members to include. */
    record Selection(List<GroupName> groups, Set<String> members) {}

    @Nullable Group find(GroupName name) throws ApiException {
        return node.group(name.share(), GroupName.parseFilter(name.filter()));
    }

    /** The size of each backlog that is not empty, by group. */
    JsonNode backlogs() {
        ObjectNode sizes = ApiJson.MAPPER.createObjectNode();
        node.forEachGroup(
                group -> {
                    int pending = group.pending();
                    if (pending > 0) {
                        sizes.put(GroupName.of(group).toString(), pending);
                    }
                });
        return sizes;
    }

    /** By group, its {@code summary} and its {@code members} by client identifier. */
    JsonNode describe(Selection selection) throws ApiException {
        Map<String, Integer> queued = new HashMap<>();
        new SessionReader(node.admin())
                .read(List.copyOf(selection.members()), SessionStatus::of)
                .forEach(session -> queued.put(session.clientId(), session.queued()));
        Map<String, String> streams = new HashMap<>();
        node.streams()
                .catalog()
                .streams()
                .forEach(
                        stream ->
                                stream.subscriptions()
                                        .forEach(
                                                each ->
                                                        streams.put(
                                                                each.group().toString(),
                                                                stream.name())));
        Map<String, Object> groups = new HashMap<>();
        for (GroupName name : selection.groups()) {
            Group group = find(name);
            if (group != null) {
                GroupSnapshot snapshot = group.snapshot();
                Map<String, Object> summary = GroupViews.summary(snapshot);
                summary.keySet().removeAll(Set.of("owner-shard", "cursor")); // these differ by node
                GroupViews.putCounts(summary, group.totals());
                summary.put("stream", streams.get(name.toString()));
                groups.put(
                        name.toString(),
                        Map.of(
                                "summary",
                                summary,
                                "members",
                                members(group, snapshot, selection.members(), queued)));
            }
        }
        return ApiJson.MAPPER.valueToTree(groups);
    }

    private Map<String, Object> members(
            Group group, GroupSnapshot snapshot, Set<String> selected, Map<String, Integer> queued)
            throws ApiException {
        Map<String, Long> backlogs =
                selected.isEmpty() || group.pending() == 0
                        ? Map.of()
                        : Futures.call(
                                then ->
                                        node.admin()
                                                .shard(group.owner())
                                                .backlogs(group, selected, then));
        Map<String, Object> members = new HashMap<>();
        for (GroupSnapshot.MemberSnapshot member : snapshot.members()) {
            if (selected.contains(member.clientId())) {
                Map<String, Object> view = GroupViews.member(member, nodeName);
                view.put("queued", queued.getOrDefault(member.clientId(), 0));
                view.put("backlog", backlogs.getOrDefault(member.clientId(), 0L));
                members.put(member.clientId(), view);
            }
        }
        return members;
    }

    /**
     * Drops as many messages as the backlog holds now, so that it ends under load; -1 if there is
     * no such group.
     */
    long purge(GroupName name) throws ApiException {
        Group group = find(name);
        if (group == null) {
            return -1;
        }
        ShardAdmin owner = node.admin().shard(group.owner());
        long limit = group.pending();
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
