package io.rotamq.server.metrics;

import io.rotamq.core.Node;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.GroupSnapshot;
import io.rotamq.core.share.GroupSnapshot.ConnectionSnapshot;
import io.rotamq.core.share.GroupSnapshot.MemberSnapshot;
import io.rotamq.core.share.Tally;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Metrics per share group. Each covers this node only, so that sums over a cluster are right. */
final class GroupMetrics implements MetricsSource {
    private static final String PREFIX = "rotamq_share_group_";

    private final Node node;
    private final CardinalityLimit<Group> limit =
            new CardinalityLimit<>(Group::toString, Group::pending);

    GroupMetrics(Node node) {
        this.node = node;
    }

    @Override
    public void collect(MetricsSink sink) {
        // By name: the iteration can see a group that ends and then its successor.
        Map<String, Group> groups = new HashMap<>();
        node.forEachGroup(group -> groups.put(group.toString(), group));
        List<Group> selected = limit.select(groups.values());
        sink.gauge(
                "rotamq_share_groups_omitted",
                "Groups without series of their own because of the cardinality limit",
                groups.size() - selected.size());
        for (Group each : selected) {
            GroupSnapshot group = each.snapshot();
            Series series =
                    new Series(
                            sink,
                            LabelValues.bounded(group.shareName()),
                            LabelValues.bounded(group.filter()));
            backlog(series, group.waiting());
            members(series, group.members());
            counters(series, group, each.totals());
        }
    }

    private static void backlog(Series series, GroupSnapshot.Waiting backlog) {
        series.gauge("backlog_messages", "Messages in the backlog", backlog.messages());
        series.gauge("backlog_bytes", "Bytes in the backlog", backlog.bytes());
        series.gauge("backpressure", "1 while publishers are slowed", backlog.behind() ? 1 : 0);
    }

    private static void members(Series series, List<MemberSnapshot> members) {
        long connected = 0;
        long window = 0;
        long used = 0;
        for (MemberSnapshot member : members) {
            ConnectionSnapshot connection = member.connection();
            if (member.node() == null && connection != null) {
                connected++;
                window += connection.window();
                used += connection.used();
            }
        }
        series.gauge("connected_members", "Members connected to this node", connected);
        series.gauge("window_size", "Unacknowledged deliveries that members allow", window);
        series.gauge("window_used", "Unacknowledged deliveries of members", used);
    }

    private static void counters(Series series, GroupSnapshot group, Tally.Counts counts) {
        series.counter("delivered", "Messages sent to members", counts.delivered());
        series.counter("acknowledged", "Deliveries acknowledged", counts.acknowledged());
        series.counter("rejected", "Deliveries answered with an error code", counts.refused());
        series.counter("redispatched", "Messages returned to the group", counts.redispatched());
        series.counter(
                "dropped",
                "Messages dropped, for any reason",
                group.drops().values().stream().mapToLong(Long::longValue).sum());
    }

    private record Series(MetricsSink sink, String share, String filter) {
        void gauge(String name, String help, long value) {
            sink.gauge(PREFIX + name, help, (double) value, "share", share, "filter", filter);
        }

        void counter(String name, String help, long value) {
            sink.counter(
                    PREFIX + name + "_total",
                    help,
                    (double) value,
                    "share",
                    share,
                    "filter",
                    filter);
        }
    }
}
