package io.rotamq.server.group;

import io.rotamq.core.memory.paging.PageBudget;
import io.rotamq.core.memory.paging.PagedUsage;
import io.rotamq.core.plaingroup.DeliveryCounters;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupSnapshot;
import io.rotamq.core.plaingroup.GroupSnapshot.ConnectionSnapshot;
import io.rotamq.core.plaingroup.GroupSnapshot.Waiting;
import io.rotamq.core.plaingroup.GroupSnapshot.WorkerSnapshot;
import io.rotamq.core.port.DropReason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node's part of a group as JSON. */
final class GroupViews {
    private GroupViews() {}

    /**
     * An item of the list of groups.
     *
     * @param live null if the group has no session
     */
    static Map<String, Object> summary(
            GroupSnapshot group, @Nullable Group live, PageBudget budget) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("share", group.shareName());
        view.put("filter", group.filter());
        view.put("strategy", label(group.settings().choice().strategy()));
        view.put("rule", group.settings().rule());

        view.put("members", group.workers().size());
        view.put("connected", group.connected());

        view.put("next", group.next());
        view.putAll(counts(live == null ? DeliveryCounters.Counts.NONE : live.totals()));
        view.put("waiting", waiting(group.waiting()));

        view.put("disk", disk(live));
        view.put("limit", live == null ? null : live.backlogLimit(budget));
        view.put("dropped", drops(group.drops()));
        return view;
    }

    static Map<String, Object> worker(WorkerSnapshot worker, String localNode) {
        Map<String, Object> view = new LinkedHashMap<>();
        ConnectionSnapshot connection = worker.connection();
        view.put("client-id", worker.clientId());
        view.put("connected", connection != null);
        if (connection != null) {
            view.put("remote-address", connection.remoteAddress());
            view.put("window", connection.window());
            view.put("window-used", connection.used());
            view.put("socket-full", connection.socketFull());
        }
        view.put("node", worker.node() == null ? localNode : worker.node());
        view.put("shard", worker.node() == null ? worker.shard() : null);
        view.put("qos", worker.qos());
        view.put("keeps-turn", worker.keepsTurn());
        view.put("key-filters", worker.keyFilters());
        view.put(
                "state",
                connection == null ? "offline" : worker.work().standby() ? "standby" : "active");
        view.put("in-flight", worker.work().inflight());
        view.put(
                "longest-running-seconds",
                GroupFigures.seconds((double) worker.work().runningMillis()));
        view.put("silent-seconds", GroupFigures.seconds((double) worker.work().silentMillis()));
        view.putAll(counts(worker.counts()));
        return view;
    }

    static Map<String, Long> counts(DeliveryCounters.Counts counts) {
        Map<String, Long> view = new LinkedHashMap<>();
        view.put("delivered", counts.delivered());
        view.put("acknowledged", counts.acknowledged());
        view.put("refused", counts.refused());
        view.put("redispatched", counts.redispatched());
        return view;
    }

    private static Map<String, Object> waiting(Waiting waiting) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("messages", waiting.messages());
        view.put("bytes", waiting.bytes());
        view.put("lines", waiting.lines());
        view.put("longest-line", waiting.longestLine());
        view.put("keys-in-flight", waiting.keysInFlight());
        view.put("publishers-slowed", waiting.behind());
        view.put("slow-limit-reached", waiting.timedOut());
        view.put("retrying", waiting.retrying());
        return view;
    }

    private static Map<String, Object> disk(@Nullable Group group) {
        PagedUsage usage = group == null ? PagedUsage.NONE : group.paged();
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("messages", usage.messages());
        view.put("bytes", usage.bytes());
        view.put("quota", usage.quota());
        view.put(
                "replaces-default-limits",
                group != null
                        && group.maximumPending() > group.settings().backlog().maximumMessages());
        return view;
    }

    private static Map<String, Object> drops(Map<DropReason, Long> drops) {
        Map<String, Object> view = new LinkedHashMap<>();
        drops.forEach((reason, count) -> view.put(reason.label(), count));
        return view;
    }

    static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    static List<String> labels(Enum<?>[] values) {
        return Stream.of(values).map(GroupViews::label).toList();
    }
}
