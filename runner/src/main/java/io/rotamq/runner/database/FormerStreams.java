package io.rotamq.runner.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.JobGroup;
import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.StreamPosition;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.position.AppliedJobs;
import io.rotamq.worker.position.JobOrigin;
import io.rotamq.worker.position.Progress;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Finds the checkpoints of the streams that a group has left by changes. They are named after the
 * filter, the type and the keys that it had there. Thread-safe.
 */
final class FormerStreams {
    /** The row which says that a former stream has been checked. A restore takes it along. */
    private static final String CHECKED = "pool:left";

    private final JdbcStore store;
    private final String share;
    private final String checkpointName;
    private final Consumer<String> log;

    /** The broker names them once, and the database may be down just then. */
    private final Set<String> unchecked = ConcurrentHashMap.newKeySet();

    FormerStreams(JdbcStore store, String share, String checkpointName, Consumer<String> log) {
        this.store = store;
        this.share = share;
        this.checkpointName = checkpointName;
        this.log = log;
    }

    /** Gives a job that was redriven across a change the checkpoint of its original. */
    PlacedJob withOriginal(PlacedJob placed) {
        Map<String, String> metadata = placed.job().metadata();
        String filter = metadata.get(JobOrigin.FIRST_GROUP);
        if (filter == null) {
            return placed;
        }
        Map<String, String> first = new HashMap<>(metadata);
        first.put("key", metadata.getOrDefault(JobOrigin.FIRST_KEY, ""));
        JobOrigin then =
                checkpoints(filter, metadata.getOrDefault(JobOrigin.FIRST_TYPE, ""))
                        .place(new Job(placed.job().payload(), first, null, 0))
                        .origin();
        JobOrigin origin = placed.origin();
        return new PlacedJob(
                placed.job(),
                placed.source(),
                placed.position(),
                new JobOrigin(
                        then.original(),
                        origin.time(),
                        origin.previous(),
                        origin.progress(),
                        origin.shared(),
                        then.originalShared()));
    }

    /** Says once which jobs of former streams the database lacks, since no replay has them. */
    void check(List<Job> batch) {
        for (Job job : batch) {
            String streams = job.metadata().get(JobOrigin.FORMER_STREAMS);
            if (streams != null) {
                unchecked.addAll(List.of(streams.split(",")));
            }
        }
        for (String stream : List.copyOf(unchecked)) {
            checkStream(List.of(stream.split(" ")));
            unchecked.remove(stream);
        }
    }

    /** The words are its name, the group's filter and type, and the ids of its last jobs. */
    private void checkStream(List<String> words) {
        Checkpoints checkpoints = checkpoints(URLDecoder.decode(words.get(1), UTF_8), words.get(2));
        List<StreamPosition> ends =
                words.stream()
                        .skip(3)
                        .map(id -> StreamPosition.ofJobId(id, "").orElseThrow())
                        .toList();
        DeviceKey checked = new DeviceKey(CHECKED, generation(checkpoints, ends.getFirst(), -1));
        if (store.checkpoint(checked).filter(row -> row.next() != Checkpoint.UNKNOWN).isPresent()) {
            return;
        }
        ends.forEach(last -> checkPartition(words.getFirst(), checkpoints, last));
        try (Lease<?> lease = store.acquire(List.of(checked))) {
            lease.commit(List.of(new Checkpoint(checked, 1, new byte[0], 0, 0, null)));
        }
    }

    private void checkPartition(String stream, Checkpoints checkpoints, StreamPosition last) {
        var source = new Checkpoints.Source(Long.parseLong(last.streamId()), last.partition());
        Checkpoint furthest =
                checkpoints
                        .furthest(store, source, Long.MAX_VALUE)
                        // The database may end under an earlier id.
                        .or(() ->
                                Optional.ofNullable(checkpoints.shared(source, CHECKED))
                                        .flatMap(key ->
                                                store.furthest(key.generation(), Long.MAX_VALUE)))
                        .orElse(null);
        if (furthest != null && furthest.next() > last.offset()) {
            return;
        }
        String offsets =
                (furthest == null ? "up" : Long.toString(furthest.next())) + " to " + last.offset();
        if (furthest != null
                && checkpoints.isPerKey()
                && AppliedJobs.position(furthest) < furthest.next() - 1) {
            offsets +=
                    ", and perhaps some from offset %d on"
                            .formatted(AppliedJobs.position(furthest));
        }
        // The group may also have had no jobs there, or have given them up.
        log.accept(
                "if the database has been restored or rebuilt, jobs from before the group's change stay missing, because no replay reaches them: those of partition %d of stream %s at offsets %s"
                        .formatted(last.partition(), stream, offsets));
    }

    private static long generation(Checkpoints checkpoints, StreamPosition at, int partition) {
        Progress.Done job = new Progress.Done(Long.parseLong(at.streamId()), at.offset(), "");
        return checkpoints.position(job, partition).generation();
    }

    private Checkpoints checkpoints(String filter, String type) {
        return new Checkpoints(new JobGroup(share, filter, true, type), checkpointName);
    }
}
