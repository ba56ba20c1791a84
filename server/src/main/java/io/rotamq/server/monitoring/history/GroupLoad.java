package io.rotamq.server.monitoring.history;

import io.rotamq.core.Node;
import io.rotamq.core.plaingroup.DeliveryCounters;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** Reads this node's part of the backlog of every group, plain or durable. Any thread. */
public final class GroupLoad {
    /** Shorter than a peer's wait, so that a node with a busy shard still reports its health. */
    private static final long TIMEOUT_MILLIS = 1_000;

    private final Node node;

    /** The latest answer, which stands in while the streams give none. */
    private volatile List<StreamStatus> streams = List.of();

    /** Identifies a group. */
    record Name(String share, String filter) {
        static Name of(GroupDefinition group) {
            return new Name(group.share(), group.filter().toString());
        }
    }

    /**
     * A group on this node.
     *
     * @param backlog includes the lag of a durable group
     * @param delivered since the group appeared on this node
     * @param failed attempts that workers rejected or did not answer in time
     * @param jobMillis the recent mean; negative if unknown
     */
    record Figures(long backlog, long delivered, long failed, double jobMillis) {
        /**
         * The stream of a durable group knows its failures and job time, not the workers' nodes.
         */
        Figures withStream(Figures stream) {
            return new Figures(
                    backlog + stream.backlog, delivered, stream.failed, stream.jobMillis);
        }
    }

    public GroupLoad(Node node) {
        this.node = node;
    }

    /** The number of groups, including durable ones without workers. */
    public long count() {
        return node.groups()
                + node.streams().catalog().streams().stream()
                        .flatMap(stream -> stream.groups().stream())
                        .filter(each -> node.group(each.share(), each.filter()) == null)
                        .count();
    }

    /** The sum of all backlogs and lags. */
    public long backlog() {
        LongAdder sum = new LongAdder();
        node.forEachGroup(group -> sum.add(group.pending()));
        groups().forEach(each -> sum.add(each.lag()));
        laterJobs().values().forEach(sum::add);
        return sum.sum();
    }

    Map<Name, Figures> read() {
        Map<Name, Figures> groups = new HashMap<>();
        node.forEachGroup(group ->
                groups.put(new Name(group.shareName(), group.filter().toString()), of(group)));
        Figures elsewhere = new Figures(0, 0, 0, -1);
        node.streams().catalog().streams().stream()
                .flatMap(stream -> stream.groups().stream())
                .forEach(each -> groups.merge(Name.of(each), elsewhere, Figures::withStream));
        for (GroupStatus each : groups()) {
            groups.merge(Name.of(each.definition()), of(each), Figures::withStream);
        }
        laterJobs()
                .forEach((name, jobs) ->
                        groups.computeIfPresent(
                                name,
                                (_, own) ->
                                        new Figures(
                                                own.backlog() + jobs,
                                                own.delivered(),
                                                own.failed(),
                                                own.jobMillis())));
        return groups;
    }

    /** Of the groups that are changing, as of the latest {@link #groups}. */
    private Map<Name, Long> laterJobs() {
        Map<String, GroupDefinition> reserved = node.streams().catalog().reservedStreams();
        Map<Name, Long> jobs = new HashMap<>();
        for (StreamStatus stream : streams) {
            GroupDefinition group = reserved.get(stream.definition().name());
            if (group != null) {
                jobs.merge(Name.of(group), stream.unpurged(), Long::sum);
            }
        }
        return jobs;
    }

    private static Figures of(Group group) {
        DeliveryCounters.Counts counts = group.totals();
        Roster roster = group.roster();
        double jobMillis =
                IntStream.range(0, roster.size())
                        .mapToDouble(i -> Worker.of(roster.worker(i)).jobTimes().meanMillis())
                        .filter(mean -> mean >= 0)
                        .average()
                        .orElse(-1);
        return new Figures(group.pending(), counts.delivered(), counts.refused(), jobMillis);
    }

    private static Figures of(GroupStatus group) {
        long micros = group.jobs().jobTimeMicros();
        return new Figures(
                group.lag(),
                0,
                group.count(GroupCounter.REJECTED) + group.count(GroupCounter.TIMED_OUT),
                micros == 0 ? -1 : micros / 1e3);
    }

    private List<GroupStatus> groups() {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        node.streams()
                .localStatus(
                        new Callback<>() {
                            @Override
                            public void done(List<StreamStatus> result) {
                                streams = result;
                                answered.complete(true);
                            }

                            @Override
                            public void failed(StreamException problem) {
                                answered.complete(false);
                            }
                        });
        answered.completeOnTimeout(false, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
        return streams.stream().flatMap(stream -> stream.groups().stream()).toList();
    }
}
