package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.JobGroup;
import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.event.StreamPosition;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.position.AppliedJobs;
import io.rotamq.worker.position.JobOrigin;
import io.rotamq.worker.position.Progress;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which checkpoint a job of one group belongs to. A checkpoint's generation is a digest of the
 * group, the stream and the partition, so pools and brokers can share a table. Thread-safe.
 */
final class Checkpoints {
    private static final Message NO_MESSAGE = new Message("", new byte[0], List.of());

    private static final String ANY_DEVICE = "any";
    private static final String KIND = "pool:kind";

    private static final long PER_PARTITION = 1;
    private static final long PER_KEY = 2;

    private final JobGroup group;
    private final String scope;
    private final Set<Long> checkedStreams = ConcurrentHashMap.newKeySet();

    /** So that no job pays for a digest. */
    private final Map<Source, Long> generations = new ConcurrentHashMap<>();

    private final Map<Source, Optional<Source>> sharedSources = new ConcurrentHashMap<>();

    /** The part of a partition that has one stream id. */
    record Source(long streamId, int partition) {}

    /**
     * @param name that of {@code --checkpoint}, or empty
     */
    Checkpoints(JobGroup group, String name) {
        this.group = group;
        scope = group.filter() + "\0" + name + "\0";
    }

    boolean isPerKey() {
        return group.ordersKeys();
    }

    PlacedJob place(Job job) {
        Source source = new Source(job.streamId(), job.partition());
        String key = String.valueOf(job.key());
        // The payload is there for its digest.
        Message message = new Message("", job.payload(), List.of());
        Event original = null;
        DeviceKey originalShared = null;
        if (job.isRedriven()) {
            StreamPosition at = StreamPosition.ofJobId(String.valueOf(job.id()), key).orElseThrow();
            Source first = new Source(Long.parseLong(at.streamId()), at.partition());
            original = position(first, at.offset(), key, message);
            originalShared = shared(first, original.device());
        }
        Progress progress = Progress.parse(job.metadata().get(Progress.PROPERTY));
        long previous = job.offset() - 1;
        if (progress != null) {
            previous = isPerKey() ? progress.previousOfKey() : progress.previous();
        }
        Instant time = job.time();
        Event position = position(source, job.offset(), key, message);
        return new PlacedJob(
                job,
                source,
                position,
                new JobOrigin(
                        original,
                        time == null ? 0 : time.toEpochMilli(),
                        previous,
                        progress,
                        shared(source, position.device()),
                        originalShared));
    }

    Event position(Progress.Done done, int partition) {
        return position(
                new Source(done.streamId(), partition), done.offset(), done.key(), NO_MESSAGE);
    }

    /** The checkpoint that only this stream id has for a key or partition. */
    DeviceKey own(Source source, String device) {
        return new DeviceKey(device, generations.computeIfAbsent(source, this::generation));
    }

    /** The checkpoint that it shares with the other ids of its stream; null if it shares none. */
    @Nullable DeviceKey shared(Source source, String device) {
        Optional<Source> common = sharedSources.computeIfAbsent(source, Checkpoints::sharedSource);
        return common.isEmpty() ? null : own(common.get(), device);
    }

    private static Optional<Source> sharedSource(Source source) {
        return StreamPosition.sharedId(Long.toString(source.streamId())).stream()
                .mapToObj(id -> new Source(id, source.partition()))
                .findAny();
    }

    /** The stream ids that come after a job's in its partition. A redriven job is never late. */
    static List<Source> later(PlacedJob job) {
        Progress progress = job.origin().progress();
        if (progress == null || job.origin().original() != null) {
            return List.of();
        }
        return progress.after(job.source().streamId()).stream()
                .map(each -> new Source(each.id(), job.source().partition()))
                .toList();
    }

    /** The furthest checkpoint up to an offset whose last job has this stream id. */
    Optional<Checkpoint> furthest(JdbcStore store, Source source, long offset) {
        DeviceKey own = own(source, ANY_DEVICE);
        Stream<Checkpoint> shared =
                Stream.ofNullable(shared(source, ANY_DEVICE))
                        .flatMap(key -> store.furthest(key.generation(), offset).stream())
                        .filter(row -> AppliedJobs.endsWith(row, own));
        return Stream.concat(store.furthest(own.generation(), offset).stream(), shared)
                .max(Comparator.comparingLong(Checkpoint::next));
    }

    private Event position(Source source, long offset, String key, Message message) {
        return Event.of(
                isPerKey() ? StreamPosition.device(key) : "partition:" + source.partition(),
                generations.computeIfAbsent(source, this::generation),
                offset,
                message);
    }

    private long generation(Source source) {
        String stream = Long.toString(source.streamId());
        return event(new StreamPosition(stream, source.partition(), 0, "")).key().generation();
    }

    private Event event(StreamPosition at) {
        return new StreamPosition(scope + at.streamId(), at.partition(), at.offset(), at.key())
                .event(NO_MESSAGE);
    }

    /**
     * Throws IllegalArgumentException if the group had another kind of checkpoints, for under the
     * new kind every job would look new.
     */
    void checkKind(Job job, JdbcStore store) {
        if (checkedStreams.contains(job.streamId())) {
            return;
        }
        Source source = new Source(job.streamId(), -1);
        DeviceKey key = Objects.requireNonNullElse(shared(source, KIND), own(source, KIND));
        long wanted = group.ordersKeys() ? PER_KEY : PER_PARTITION;
        try (Lease<?> lease = store.acquire(List.of(key))) {
            long stored = lease.checkpoint(key).next();
            if (stored == Checkpoint.UNKNOWN) {
                lease.commit(List.of(new Checkpoint(key, wanted, new byte[0], 0, 0, null)));
            } else if (stored != wanted) {
                throw new IllegalArgumentException(
                        "the database has this group's checkpoints per "
                                + (stored == PER_KEY ? "key" : "partition")
                                + ", and the group is "
                                + group.type()
                                + " now, so jobs could be applied twice. Change its type back, or"
                                + " start new checkpoints with --checkpoint NAME");
            }
        }
        checkedStreams.add(job.streamId());
    }
}
