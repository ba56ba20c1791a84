package io.rotamq.server.group;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.paging.PageCollector;
import io.rotamq.api.paging.PageRequest;
import io.rotamq.config.lint.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code GET /api/v1/groups}. This node selects the page, and asks the others only for its figures.
 */
record GroupList(GroupDirectory groups, GroupReport report, NodeQuery<Boolean, JsonNode> backlogs) {
    private static final int BATCH = 1_000;

    /**
     * @param problems those that concern no single group
     */
    record Listed(
            List<ObjectNode> items,
            long total,
            @Nullable String nextCursor,
            Set<String> unreachable,
            List<Problem> problems) {}

    Listed page(ApiRequest request) throws ApiException {
        PageRequest paging = PageRequest.of(request);
        Answers<JsonNode> sizes =
                request.choice("sort", "name", "backlog").equals("backlog")
                        ? backlogs.askAll(true)
                        : null;
        Set<GroupName> all = report.names();
        List<GroupName> matching =
                all.stream().filter(name -> paging.matches(name.toString())).toList();
        Map<GroupName, ObjectNode> troubled =
                request.flag("problems") ? withProblems(matching) : null;
        PageCollector<GroupName> page = new PageCollector<>(paging);
        for (GroupName name : troubled == null ? matching : troubled.keySet()) {
            page.add(sizes == null ? name.toString() : largestFirst(name, sizes), name);
        }
        List<ObjectNode> items =
                troubled == null
                        ? report.summaries(page.items())
                        : page.items().stream().map(troubled::get).toList();
        Set<String> unreachable = new TreeSet<>(report.unreachable());
        if (sizes != null) {
            unreachable.addAll(sizes.unreachable());
        }
        return new Listed(
                items,
                page.total(),
                page.nextCursor(),
                unreachable,
                GroupProblems.mistypedRules(groups, all));
    }

    private Map<GroupName, ObjectNode> withProblems(List<GroupName> names) throws ApiException {
        Map<GroupName, ObjectNode> found = new HashMap<>();
        for (int from = 0; from < names.size(); from += BATCH) {
            List<GroupName> batch = names.subList(from, Math.min(names.size(), from + BATCH));
            List<ObjectNode> views = report.summaries(batch);
            for (int i = 0; i < batch.size(); i++) {
                if (!views.get(i).path("problems").isEmpty()) {
                    found.put(batch.get(i), views.get(i));
                }
            }
        }
        return found;
    }

    /** A sort key; the difference always has 19 digits. */
    private String largestFirst(GroupName name, Answers<JsonNode> sizes) {
        String group = name.toString();
        long rank = Long.MAX_VALUE - report.lag(name);
        for (JsonNode node : sizes.byNode().values()) {
            rank -= node.path(group).asLong(0);
        }
        return rank + group;
    }
}
