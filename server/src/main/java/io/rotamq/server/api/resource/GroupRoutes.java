package io.rotamq.server.api.resource;

import io.rotamq.core.Node;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.GroupSnapshot.MemberSnapshot;
import io.rotamq.server.api.Answers;
import io.rotamq.server.api.ApiException;
import io.rotamq.server.api.ApiModule;
import io.rotamq.server.api.ApiRequest;
import io.rotamq.server.api.NodeQuery;
import io.rotamq.server.api.Nodes;
import io.rotamq.server.api.Route;
import io.rotamq.server.api.paging.Page;
import io.rotamq.server.api.paging.PageCollector;
import io.rotamq.server.api.paging.PageRequest;
import io.rotamq.server.config.sharing.SharingRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Share groups across the cluster. Every node knows all groups and members, so this one selects the
 * page and asks the others only for its figures.
 */
public final class GroupRoutes implements ApiModule {
    private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(20);
    private final LocalGroups local;
    private final NodeQuery<LocalGroups.Selection, JsonNode> describe;
    private final NodeQuery<Boolean, JsonNode> backlogs;
    private final NodeQuery<GroupName, Long> purge;

    record Purged(long purged, List<String> unreachable) {}

    public GroupRoutes(Node node, Nodes nodes) {
        this.local = new LocalGroups(node, nodes.local());
        this.describe =
                nodes.register(
                        "groups", LocalGroups.Selection.class, JsonNode.class, local::describe);
        this.backlogs =
                nodes.register("backlogs", Boolean.class, JsonNode.class, _ -> local.backlogs());
        this.purge = nodes.register("purge", GroupName.class, Long.class, local::purge);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get("/api/v1/groups", this::list),
                Route.get("/api/v1/group", this::show),
                Route.delete("/api/v1/group/backlog", request -> purge(GroupName.of(request))));
    }

    @Override
    public String openApi() {
        return "/openapi/groups.yaml";
    }

    private Page list(ApiRequest request) throws ApiException {
        PageRequest paging = PageRequest.of(request);
        Answers<JsonNode> sizes =
                request.choice("sort", "name", "backlog").equals("backlog")
                        ? backlogs.askAll(true)
                        : null;
        PageCollector<GroupName> page = new PageCollector<>(paging);
        local.node()
                .forEachGroup(
                        group -> {
                            GroupName name = GroupName.of(group);
                            String text = name.toString();
                            if (paging.matches(text)) {
                                page.add(sizes == null ? text : largestFirst(text, sizes), name);
                            }
                        });
        GroupMerger merger = ask(page.items(), Set.of());
        Set<String> unreachable = new TreeSet<>(merger.answers().unreachable());
        if (sizes != null) {
            unreachable.addAll(sizes.unreachable());
        }
        return new Page(
                page.items().stream().map(merger::summary).flatMap(Optional::stream).toList(),
                page.total(),
                page.nextCursor(),
                List.copyOf(unreachable));
    }

    /** A sort key; the difference always has 19 digits. */
    private static String largestFirst(String group, Answers<JsonNode> sizes) {
        long rank = Long.MAX_VALUE;
        for (JsonNode node : sizes.byNode().values()) {
            rank -= node.path(group).asLong(0);
        }
        return rank + group;
    }

    private ObjectNode show(ApiRequest request) throws ApiException {
        GroupName name = GroupName.of(request);
        PageRequest paging = PageRequest.of(request);
        Group group = local.find(name);
        if (group == null) {
            throw missing(name, List.of());
        }
        PageCollector<MemberSnapshot> page = new PageCollector<>(paging);
        group.snapshot().members().stream()
                .filter(member -> paging.matches(member.clientId()))
                .forEach(member -> page.add(member.clientId(), member));
        GroupMerger merger =
                ask(
                        List.of(name),
                        page.items().stream()
                                .map(MemberSnapshot::clientId)
                                .collect(Collectors.toSet()));
        ObjectNode view = merger.summary(name).orElseThrow(() -> missing(name, List.of()));
        ArrayNode members = view.putArray("members");
        page.items().forEach(member -> merger.member(name, member).ifPresent(members::add));
        return view.putPOJO("settings", SharingRules.describe(group.settings()))
                .put("total", page.total())
                .put("next-cursor", page.nextCursor())
                .putPOJO("unreachable", merger.answers().unreachable());
    }

    private Purged purge(GroupName name) throws ApiException {
        Answers<Long> answers = purge.askAll(name, PURGE_TIMEOUT);
        long purged =
                answers.byNode().values().stream()
                        .filter(count -> count >= 0)
                        .reduce(Long::sum)
                        .orElseThrow(() -> missing(name, answers.unreachable()));
        return new Purged(purged, answers.unreachable());
    }

    private GroupMerger ask(List<GroupName> groups, Set<String> members) throws ApiException {
        return new GroupMerger(
                describe.askAll(new LocalGroups.Selection(groups, members)), local.nodeName());
    }

    private static ApiException missing(GroupName name, List<String> unreachable) {
        return Refusals.missing(Refusals.named("group", name.toString()), unreachable);
    }
}
