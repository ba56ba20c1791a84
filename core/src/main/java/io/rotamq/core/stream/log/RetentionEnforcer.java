package io.rotamq.core.stream.log;

import io.rotamq.core.port.Clock;
import io.rotamq.core.stream.log.RemovalPlan.Removal;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.RecordRange;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Trims this node's partitions of one stream. A pass first removes what each partition must lose by
 * itself, and then meets the limits of the whole stream by a {@link RemovalPlan}. Owned by the
 * stream's shard.
 */
public final class RetentionEnforcer {
    /** Bounds the rounds of reads in one pass; the next pass continues with what they found. */
    private static final int MAX_ROUNDS = 64;

    /** The store takes about this long to free the space of trimmed records. */
    private static final long RECLAIM_MILLIS = 15_000;

    /** While the disk is short, one in so many of the kept records goes at a time. */
    private static final int RECLAIMED_PART = 4;

    private final Map<Integer, TimeIndex> local = new TreeMap<>();
    private final Map<Integer, List<RecordRange>> remote = new TreeMap<>();

    /** The partitions with a read or a trim under way. */
    private final Set<TimeIndex> busy = new HashSet<>();

    private final Readers readers;
    private long nextEviction = Long.MIN_VALUE;
    private boolean awaitsReport;
    private boolean passDue;
    private boolean reportDue;

    /** The groups of the stream. */
    public interface Readers {
        /** The offset before which every group has durably acknowledged everything. */
        long acknowledged(Partition partition);

        /** The start of the partition has moved. */
        void trimmed(Partition partition);

        /** The age up to which some group keeps its finished records; 0 if none does. */
        long keep();

        /** So many kept records go early, to make room on the disk. */
        void evicted(long records);

        void failed(StreamException problem);
    }

    public RetentionEnforcer(Readers readers) {
        this.readers = readers;
    }

    public void add(Partition partition) {
        local.put(partition.index(), new TimeIndex(partition));
        remote.remove(partition.index());
    }

    public void remove(Partition partition) {
        local.remove(partition.index());
    }

    /**
     * Counts a partition of another node towards the limits. One that is unknown counts as empty.
     */
    public void reported(int partition, List<RecordRange> ranges) {
        if (!local.containsKey(partition)) {
            remote.put(partition, ranges);
            passDue |= awaitsReport;
        }
    }

    /** Whether the report has come that the latest pass needed to go on. */
    public boolean isPassDue() {
        return passDue;
    }

    /**
     * Whether ranges were split since the latest {@link #report}; other nodes may wait for that.
     */
    public boolean isReportDue() {
        return reportDue;
    }

    /** This node's ranges, for the leaders of the other partitions. */
    public List<RecordRange> report() {
        reportDue = false;
        return localRanges();
    }

    /** Retained bytes, as of the latest pass. */
    public long bytes(Partition partition) {
        return Objects.requireNonNull(local.get(partition.index())).bytes();
    }

    /** Starts a pass over the partitions that have finished their previous one. */
    public void enforce(Retention retention, Clock clock) {
        passDue = false;
        awaitsReport = false;
        if (!retention.limitsSize()) {
            remote.clear();
        }
        Pass pass = new Pass(retention, clock);
        pass.forEach(
                local.values().stream().filter(index -> index.messages() > 0).toList(),
                pass::trimAlone,
                () -> pass.trimTogether(0));
    }

    private List<RecordRange> localRanges() {
        List<RecordRange> ranges = new ArrayList<>();
        local.values()
                .forEach(index ->
                        ranges.addAll(index.ranges(readers.acknowledged(index.partition))));
        return ranges;
    }

    private void trim(TimeIndex index, long to, Callback<Long> then) {
        Partition partition = index.partition;
        // A restored backup may refer to cold segments that have been deleted since.
        Callback<Long> skipMissing =
                then.after(first -> {
                    if (first > partition.start()) {
                        trim(index, first, then);
                    } else {
                        then.done(first);
                    }
                });
        if (to > partition.start()) {
            partition.trim(to, then.after(_ -> index.readFirst(skipMissing)));
            readers.trimmed(partition);
        } else {
            index.readFirst(skipMissing);
        }
    }

    /** One application of the limits. */
    private final class Pass {
        private final Retention retention;
        private final long now;
        private final RetentionSearch search;
        private final long minTime;

        /** Finished records from this time on are kept. */
        private final long keptSince;

        private final boolean mayEvict;

        /** A range that is still there after its split is unreadable, and not tried again. */
        private final Set<RecordRange> tried = new HashSet<>();

        Pass(Retention retention, Clock clock) {
            this.retention = retention;
            this.now = clock.wallMillis();
            this.search = new RetentionSearch(now);
            this.minTime =
                    retention.maxAge() == 0
                            ? Long.MIN_VALUE
                            : clock.wallMillisAgo(retention.maxAge());
            long keep = retention.untilAcknowledged() ? readers.keep() : 0;
            this.keptSince = keep == 0 ? Long.MAX_VALUE : clock.wallMillisAgo(keep);
            this.mayEvict = clock.millis() >= nextEviction;
            if (mayEvict) {
                nextEviction = clock.millis() + RECLAIM_MILLIS;
            }
        }

        /**
         * Runs a step on each partition that is not busy; a failure is reported and ends only its
         * step.
         */
        void forEach(
                List<TimeIndex> indexes,
                BiConsumer<TimeIndex, Callback<Long>> step,
                Runnable then) {
            Callback.<TimeIndex, Long>all(
                    indexes.stream().filter(index -> !busy.contains(index)).toList(),
                    (index, ended) -> {
                        busy.add(index);
                        Runnable end =
                                () -> {
                                    busy.remove(index);
                                    ended.done(0L);
                                };
                        step.accept(
                                index,
                                Callback.of(
                                        _ -> end.run(),
                                        problem -> {
                                            readers.failed(problem);
                                            end.run();
                                        }));
                    },
                    Callback.of(_ -> then.run(), readers::failed));
        }

        void trimAlone(TimeIndex index, Callback<Long> then) {
            Partition partition = index.partition;
            long acknowledged = readers.acknowledged(partition);
            Callback<Long> trimmed = then;
            if (retention.limitsSize()) {
                // Also after a failure: a group may have been moved past a lost segment.
                trimmed =
                        Callback.of(
                                _ -> index.readAcknowledged(acknowledged, then),
                                problem -> {
                                    readers.failed(problem);
                                    index.readAcknowledged(acknowledged, then);
                                });
            }
            long minOffset = lowerBound(partition.end(), retention.maxMessages());
            long minPosition = lowerBound(partition.endPosition(), retention.maxBytes());
            Callback<Long> done = trimmed;
            search.firstCurrent(
                    index,
                    minTime,
                    minPosition,
                    done.after(limit -> trimFinished(index, Math.max(limit, minOffset), done)));
        }

        /** Removes the records before an offset, and the finished ones that are not kept. */
        private void trimFinished(TimeIndex index, long minOffset, Callback<Long> then) {
            Partition partition = index.partition;
            // The progress is read last, since a seek may take it back during a search.
            Callback<Long> trim =
                    then.after(kept ->
                            trim(
                                    index,
                                    Math.max(minOffset, finishedBefore(partition, kept)),
                                    then));
            if (keptSince == Long.MAX_VALUE
                    || readers.acknowledged(partition) <= partition.start()) {
                trim.done(keptSince == Long.MAX_VALUE ? Long.MAX_VALUE : 0);
            } else {
                search.firstCurrent(index, keptSince, Long.MIN_VALUE, trim);
            }
        }

        /** Where the finished records that may go end, if those from {@code kept} on are kept. */
        private long finishedBefore(Partition partition, long kept) {
            long acknowledged = retention.untilAcknowledged() ? readers.acknowledged(partition) : 0;
            long first = Math.max(kept, partition.start());
            if (first >= acknowledged) {
                return acknowledged;
            }
            long evicted =
                    switch (partition.log().space()) {
                        case AMPLE -> 0;
                        case SHORT ->
                                mayEvict ? Math.ceilDiv(acknowledged - first, RECLAIMED_PART) : 0;
                        case NEARLY_FULL -> acknowledged - first;
                    };
            if (evicted > 0) {
                readers.evicted(evicted);
            }
            return first + evicted;
        }

        private static long lowerBound(long end, long limit) {
            return limit == 0 ? Long.MIN_VALUE : end - limit;
        }

        /**
         * Splits this node's uncertain ranges until none is left, then removes the certain ones.
         */
        void trimTogether(int round) {
            if (!retention.limitsSize()) {
                return;
            }
            List<RecordRange> ranges = localRanges();
            remote.values().forEach(ranges::addAll);
            List<Removal> plan =
                    Stream.concat(
                                    RemovalPlan.forMessages(ranges, retention.maxMessages(), now)
                                            .stream(),
                                    RemovalPlan.forBytes(ranges, retention.maxBytes(), now)
                                            .stream())
                            .toList();
            Map<TimeIndex, RecordRange> splits = new LinkedHashMap<>();
            Map<TimeIndex, List<Removal>> certain = new LinkedHashMap<>();
            awaitsReport = false;
            for (Removal removal : plan) {
                RecordRange range = removal.range();
                TimeIndex index = local.get(range.partition());
                if (index == null) {
                    awaitsReport |= !removal.certain();
                } else if (removal.certain()) {
                    certain.computeIfAbsent(index, _ -> new ArrayList<>()).add(removal);
                } else if (range.messages() > 1
                        && !busy.contains(index)
                        && !tried.contains(range)) {
                    splits.putIfAbsent(index, range);
                }
            }
            if (splits.isEmpty() || round == MAX_ROUNDS) {
                forEach(
                        List.copyOf(certain.keySet()),
                        (index, then) ->
                                remove(index, Objects.requireNonNull(certain.get(index)), then),
                        () -> {});
            } else {
                tried.addAll(splits.values());
                forEach(
                        List.copyOf(splits.keySet()),
                        (index, then) ->
                                split(index, Objects.requireNonNull(splits.get(index)), then),
                        () -> trimTogether(round + 1));
            }
        }

        private void split(TimeIndex index, RecordRange range, Callback<Long> then) {
            index.split(
                    range,
                    then.after(offset -> {
                        reportDue = true;
                        then.done(offset);
                    }));
        }

        /** Whatever precedes a certain removal in its partition ranks before it, and goes too. */
        private void remove(TimeIndex index, List<Removal> removals, Callback<Long> then) {
            long offset = removals.stream().mapToLong(Removal::offset).max().orElseThrow();
            long position = removals.stream().mapToLong(Removal::position).max().orElseThrow();
            RetentionSearch.firstWithin(
                    index,
                    Long.MIN_VALUE,
                    position,
                    then.after(first -> trim(index, Math.max(first, offset), then)));
        }
    }
}
