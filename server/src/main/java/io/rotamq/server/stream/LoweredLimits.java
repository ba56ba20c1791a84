package io.rotamq.server.stream;

import io.rotamq.api.consent.Loss;
import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupStatus.Progress;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.model.StreamStatus.PartitionStatus;
import io.rotamq.core.stream.model.TopicFilters;
import io.rotamq.formats.text.Durations;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Counts what lower limits, or a shorter time to keep finished jobs, would remove from a stream. As
 * in retention itself, finished messages go first. The rest of an excess is spread over the
 * partitions by their sizes, whereas retention goes by age, so only the total is then exact.
 * Blocks.
 */
final class LoweredLimits {
    private static final String JOB = "unfinished job";

    private final StreamService streams;
    private final StreamStatus status;
    private final Retention limits;

    /** By partition, the first offset that is needed and stays. */
    private final long[] cuts;

    private final long[] ends;

    private LoweredLimits(StreamService streams, StreamStatus status, Retention limits) {
        this.streams = streams;
        this.status = status;
        this.limits = limits;
        this.cuts = new long[status.definition().partitions()];
        this.ends = new long[cuts.length];
    }

    /** Takes the stream as it is, and as a dry run has it before and after one request. */
    static List<Loss> losses(
            StreamService streams,
            StreamDefinition present,
            StreamDefinition old,
            StreamDefinition next)
            throws StreamException {
        Retention limits = next.retention().below(old.retention());
        List<Loss> losses = new ArrayList<>();
        if (!limits.equals(Retention.FOREVER)) {
            losses.addAll(ofNeeded(streams, present, limits));
        }
        long age = finishedAge(next) < finishedAge(old) ? finishedAge(next) : Long.MAX_VALUE;
        if (!present.groups().isEmpty()
                && finishedAge(present) > 0
                && (age < Long.MAX_VALUE || limits.limitsSize())) {
            long count =
                    new LoweredLimits(streams, streams.status(present.name()), limits)
                            .finished(age);
            losses.add(
                    Loss.of(
                            count,
                            !limits.limitsSize() || present.partitions() == 1,
                            "finished job",
                            " in stream " + present.name()));
        }
        return losses;
    }

    /** Says for each group that the stream's new limits will also remove jobs that still wait. */
    static List<String> laterLosses(StreamStatus stream, Retention before) {
        Retention limits = stream.definition().retention();
        boolean same =
                limits.maxAge() == before.maxAge()
                        && limits.maxBytes() == before.maxBytes()
                        && limits.maxMessages() == before.maxMessages();
        if (same || (limits.maxAge() == 0 && !limits.limitsSize())) {
            return List.of();
        }
        String when =
                limits.limitsSize()
                        ? "at its limits"
                        : "once they are " + Durations.exact(limits.maxAge()) + " old";
        return stream.groups().stream()
                .map(group ->
                        "From now on, stream %s removes the jobs of %s %s, also unfinished ones, of which there are %d now. To limit only finished jobs, use the group's --keep instead"
                                .formatted(
                                        stream.definition().name(),
                                        group.definition().group(),
                                        when,
                                        group.lag()))
                .toList();
    }

    /** The age up to which a stream keeps finished jobs. */
    static long finishedAge(StreamDefinition stream) {
        Retention retention = stream.retention();
        // Without a group, nothing is ever acknowledged.
        boolean removes = retention.untilAcknowledged() && !stream.groups().isEmpty();
        return Math.min(
                removes ? stream.keep() : Long.MAX_VALUE,
                retention.maxAge() == 0 ? Long.MAX_VALUE : retention.maxAge());
    }

    /** The finished jobs that are older than the age, or beyond the limits of size. */
    private long finished(long age) {
        if (!isAvailable()) {
            return Loss.UNKNOWN;
        }
        try {
            long all = 0;
            long tooOld = 0;
            for (PartitionStatus each : status.partitions()) {
                long end = Math.min(firstNeeded(each), firstYoungerThan(age, each));
                all += firstNeeded(each) - each.start();
                tooOld += Math.max(0, end - each.start());
                cuts[each.partition()] = each.start();
                ends[each.partition()] = each.end();
            }
            cutSize();
            return Math.max(tooOld, Math.min(all, beforeCuts()));
        } catch (StreamException unavailable) {
            return Loss.UNKNOWN;
        }
    }

    private long beforeCuts() {
        return status.partitions().stream()
                .mapToLong(each -> cuts[each.partition()] - each.start())
                .sum();
    }

    private static List<Loss> ofNeeded(
            StreamService streams, StreamDefinition present, Retention limits)
            throws StreamException {
        List<Loss> losses = new ArrayList<>();
        if (present.key().equals(DefaultDeadLetters.KEY) && present.groups().isEmpty()) {
            losses.add(ofAllMessages(streams, present.name(), limits, null, "dead letter"));
        } else if (!present.groups().isEmpty()) {
            losses.addAll(
                    new LoweredLimits(streams, streams.status(present.name()), limits).ofGroups());
        } else {
            String noun = present.retention().untilAcknowledged() ? JOB : "message";
            losses.add(ofAllMessages(streams, present.name(), limits, null, noun));
        }
        for (GroupDefinition group : present.groups()) {
            // A stream of its later jobs gets these limits when the group moves there.
            for (GroupDefinition.Change change : group.changes()) {
                losses.add(
                        ofAllMessages(
                                streams, change.stream(), limits, group.group(), "later job"));
            }
        }
        return losses;
    }

    private static Loss ofAllMessages(
            StreamService streams,
            String name,
            Retention limits,
            @Nullable SubscriptionFilter group,
            String noun)
            throws StreamException {
        LoweredLimits stream = new LoweredLimits(streams, streams.status(name), limits);
        long count = stream.cut() ? stream.beforeCuts() : Loss.UNKNOWN;
        // The log also has the dead letters that were redriven or discarded.
        boolean exact =
                !stream.status.definition().key().equals(DefaultDeadLetters.KEY)
                        && (stream.cuts.length == 1 || limits.maxBytes() == 0);
        return loss(group, count, exact, noun);
    }

    private static Loss loss(
            @Nullable SubscriptionFilter group, long count, boolean exact, String noun) {
        return group == null
                ? Loss.of(count, exact, noun, "")
                : Loss.ofJobs(group, count, exact, noun);
    }

    private List<Loss> ofGroups() throws StreamException {
        boolean counted = cut();
        boolean exactCuts =
                cuts.length == 1
                        || !limits.limitsSize()
                        || (limits.maxBytes() == 0 && status.groups().size() == 1);
        List<Loss> losses = new ArrayList<>();
        for (GroupStatus each : status.groups()) {
            SubscriptionFilter group = each.definition().group();
            boolean readsAll =
                    status.definition().topics().stream()
                            .allMatch(topics -> TopicFilters.covers(group.filter(), topics));
            losses.add(
                    loss(group, counted ? jobsBeforeCuts(each) : -1, exactCuts && readsAll, JOB));
        }
        return losses;
    }

    private long jobsBeforeCuts(GroupStatus group) {
        long jobs = 0;
        try {
            for (Progress each : group.partitions()) {
                long cut = cuts[each.partition()];
                if (each.lag() > 0 && each.position() < cut) {
                    // Parked jobs are the oldest, and outlive the log.
                    jobs += Math.max(0, jobsBefore(cut, group, each) - each.failing().parked());
                }
            }
            return jobs;
        } catch (StreamException unavailable) {
            return -1;
        }
    }

    private long jobsBefore(long offset, GroupStatus group, Progress progress)
            throws StreamException {
        if (progress.lag() == ends[progress.partition()] - progress.position()
                && group.definition().change() == null) {
            return offset - progress.position();
        }
        SeekRequest trial = SeekRequest.seek(new Position.Offset(offset)).withDryRun(true);
        return streams.seeks()
                .move(name(), group.definition().group(), progress.partition(), trial)
                .dropped();
    }

    private boolean isAvailable() {
        return status.partitions().size() == cuts.length
                && status.groups().stream()
                        .allMatch(each -> each.partitions().size() == cuts.length);
    }

    /** Finds where each partition would begin; false if one is not available. */
    private boolean cut() {
        if (!isAvailable()) {
            return false;
        }
        try {
            long age = limits.maxAge() == 0 ? Long.MAX_VALUE : limits.maxAge();
            for (PartitionStatus each : status.partitions()) {
                ends[each.partition()] = each.end();
                cuts[each.partition()] = Math.max(firstNeeded(each), firstYoungerThan(age, each));
            }
            cutSize();
            return true;
        } catch (StreamException unavailable) {
            return false;
        }
    }

    private void cutSize() throws StreamException {
        long[] byCount = cutsFor(limits.maxMessages(), cuts, ends);
        if (limits.maxBytes() > 0) {
            cutBytes();
        }
        for (int i = 0; i < cuts.length; i++) {
            cuts[i] = Math.max(cuts[i], byCount[i]);
        }
    }

    private long firstNeeded(PartitionStatus partition) {
        long first =
                status.groups().stream()
                        .flatMap(each -> each.partitions().stream())
                        .filter(each -> each.partition() == partition.partition())
                        .mapToLong(Progress::position)
                        .min()
                        .orElse(0);
        return Math.clamp(first, partition.start(), partition.end());
    }

    private long firstYoungerThan(long age, PartitionStatus partition) throws StreamException {
        if (age == 0 || age == Long.MAX_VALUE) {
            return age == 0 ? partition.end() : 0;
        }
        return first(partition.partition(), new Position.Ago(age))
                .map(record -> Math.min(record.offset(), partition.end()))
                .orElse(partition.end());
    }

    /** Moves the starts of these ranges until their sizes add up to the limit. */
    private static long[] cutsFor(long limit, long[] starts, long[] ends) {
        long[] moved = starts.clone();
        long size = 0;
        for (int i = 0; i < starts.length; i++) {
            size += ends[i] - starts[i];
        }
        long excess = limit == 0 ? 0 : size - limit;
        for (int i = 0; i < starts.length && excess > 0; i++) {
            long own = ends[i] - starts[i];
            long share = Math.min(own, Math.round((double) excess / size * own));
            moved[i] += share;
            excess -= share;
            size -= own;
        }
        return moved;
    }

    private void cutBytes() throws StreamException {
        long[] from = new long[cuts.length];
        long[] to = new long[cuts.length];
        for (int i = 0; i < cuts.length; i++) {
            if (cuts[i] < ends[i]) {
                from[i] = at(i, cuts[i], StreamRecord::position);
                to[i] = at(i, ends[i] - 1, last -> last.position() + last.size());
            }
        }
        long[] kept = cutsFor(limits.maxBytes(), from, to);
        for (int i = 0; i < cuts.length; i++) {
            long high = kept[i] > from[i] ? ends[i] : cuts[i];
            while (cuts[i] < high) {
                long middle = (cuts[i] + high) >>> 1;
                if (at(i, middle, StreamRecord::position) < kept[i]) {
                    cuts[i] = middle + 1;
                } else {
                    high = middle;
                }
            }
        }
    }

    /** Of the first record from an offset on; the last one may have been purged. */
    private long at(int partition, long offset, ToLongFunction<StreamRecord> value)
            throws StreamException {
        return value.applyAsLong(
                first(partition, new Position.Offset(offset))
                        .orElseThrow(() -> StreamException.unavailable("the record is gone")));
    }

    private Optional<StreamRecord> first(int partition, Position from) throws StreamException {
        return streams.read(name(), partition, from, 1).stream().findFirst();
    }

    private String name() {
        return status.definition().name();
    }
}
