package io.rotamq.server.stream;

import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.model.StreamStatus.PartitionStatus;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionStatus;
import io.rotamq.core.stream.model.SubscriptionStatus.Progress;
import io.rotamq.core.stream.model.TopicFilters;
import io.rotamq.core.stream.seek.SeekRequest;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Counts the unfinished jobs that lower limits would remove from a stream. As in retention itself,
 * finished messages go first. The rest of an excess is spread over the partitions by their sizes,
 * whereas retention goes by age, so only the total is then exact. Blocks.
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

    static List<RetentionLoss> losses(StreamService streams, StreamDefinition next)
            throws StreamException {
        StreamDefinition present = streams.streams().catalog().find(next.name()).orElse(null);
        Retention limits = present == null ? null : next.retention().below(present.retention());
        if (present == null || limits == null || limits.equals(Retention.FOREVER)) {
            return List.of();
        }
        List<RetentionLoss> losses = new ArrayList<>();
        if (present.key().equals(DefaultDeadLetters.KEY) && present.subscriptions().isEmpty()) {
            losses.add(ofAllMessages(streams, present.name(), limits, null, "dead letter"));
        } else if (!present.subscriptions().isEmpty()) {
            losses.addAll(
                    new LoweredLimits(streams, streams.status(next.name()), limits).ofGroups());
        } else if (present.retention().untilAcknowledged()) {
            losses.add(ofAllMessages(streams, present.name(), limits, null, JOB));
        }
        for (SubscriptionDefinition group : present.subscriptions()) {
            // A stream of its later jobs gets these limits when the group moves there.
            for (SubscriptionDefinition.Change change : group.changes()) {
                losses.add(
                        ofAllMessages(
                                streams, change.stream(), limits, group.group(), "later job"));
            }
        }
        losses.removeIf(each -> each.count() == 0);
        return losses;
    }

    private static RetentionLoss ofAllMessages(
            StreamService streams,
            String name,
            Retention limits,
            @Nullable SubscriptionFilter group,
            String noun)
            throws StreamException {
        LoweredLimits stream = new LoweredLimits(streams, streams.status(name), limits);
        long count = -1;
        if (stream.cut()) {
            count =
                    stream.status.partitions().stream()
                            .mapToLong(each -> stream.cuts[each.partition()] - each.start())
                            .sum();
        }
        // The log also has the dead letters that were redriven or discarded.
        boolean exact =
                !stream.status.definition().key().equals(DefaultDeadLetters.KEY)
                        && (stream.cuts.length == 1 || limits.maxBytes() == 0);
        return loss(group, count, exact, noun);
    }

    private static RetentionLoss loss(
            @Nullable SubscriptionFilter group, long count, boolean exact, String noun) {
        return group == null
                ? RetentionLoss.of(null, count, exact, noun, "")
                : RetentionLoss.of(
                        group.toString(), count, exact, noun, " of group " + group.shareName());
    }

    private List<RetentionLoss> ofGroups() throws StreamException {
        boolean counted = cut();
        boolean exactCuts =
                cuts.length == 1
                        || !limits.limitsSize()
                        || (limits.maxBytes() == 0 && status.subscriptions().size() == 1);
        List<RetentionLoss> losses = new ArrayList<>();
        for (SubscriptionStatus each : status.subscriptions()) {
            SubscriptionFilter group = each.definition().group();
            boolean readsAll =
                    status.definition().topics().stream()
                            .allMatch(topics -> TopicFilters.covers(group.filter(), topics));
            losses.add(
                    loss(group, counted ? jobsBeforeCuts(each) : -1, exactCuts && readsAll, JOB));
        }
        return losses;
    }

    private long jobsBeforeCuts(SubscriptionStatus group) {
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

    private long jobsBefore(long offset, SubscriptionStatus group, Progress progress)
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

    /** Finds where each partition would begin; false if one is not available. */
    private boolean cut() {
        if (status.partitions().size() < cuts.length
                || status.subscriptions().stream()
                        .anyMatch(each -> each.partitions().size() < cuts.length)) {
            return false;
        }
        try {
            for (PartitionStatus each : status.partitions()) {
                ends[each.partition()] = each.end();
                cuts[each.partition()] = Math.max(firstNeeded(each), firstYoungEnough(each));
            }
            long[] byCount = cutsFor(limits.maxMessages(), cuts, ends);
            if (limits.maxBytes() > 0) {
                cutBytes();
            }
            for (int i = 0; i < cuts.length; i++) {
                cuts[i] = Math.max(cuts[i], byCount[i]);
            }
            return true;
        } catch (StreamException unavailable) {
            return false;
        }
    }

    private long firstNeeded(PartitionStatus partition) {
        long first =
                status.subscriptions().stream()
                        .flatMap(each -> each.partitions().stream())
                        .filter(each -> each.partition() == partition.partition())
                        .mapToLong(Progress::position)
                        .min()
                        .orElse(0);
        return Math.clamp(first, partition.start(), partition.end());
    }

    private long firstYoungEnough(PartitionStatus partition) throws StreamException {
        if (limits.maxAge() == 0) {
            return 0;
        }
        return first(partition.partition(), new Position.Ago(limits.maxAge()))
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
