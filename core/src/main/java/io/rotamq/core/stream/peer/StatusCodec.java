package io.rotamq.core.stream.peer;

import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupStatus.BlockedKey;
import io.rotamq.core.stream.model.GroupStatus.BlockedKeys;
import io.rotamq.core.stream.model.GroupStatus.Failing;
import io.rotamq.core.stream.model.GroupStatus.Progress;
import io.rotamq.core.stream.model.JobStatus;
import io.rotamq.core.stream.model.KeySample;
import io.rotamq.core.stream.model.RecordRange;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.model.StreamStatus.PartitionStatus;
import io.rotamq.core.worker.idle.WorkerActivity;
import java.math.BigInteger;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The encoding of one node's part of a stream's status, without definitions. */
public final class StatusCodec {
    private StatusCodec() {}

    public static void write(Encoder out, StreamStatus status) {
        writePartitions(out.number(status.appended()), status.partitions());
        out.list(
                status.groups(),
                each -> {
                    out.number(each.definition().id()).list(each.workers(), out::text);
                    out.list(each.partitions(), progress -> writeProgress(out, progress));
                    out.list(
                            List.of(GroupCounter.values()),
                            counter -> out.number(each.count(counter)));
                });
        out.list(
                status.groups(),
                each -> writeJobs(out.number(each.definition().id()), each.jobs()));
        out.list(
                status.gate().isEmpty() ? List.of() : List.of(GateFigure.values()),
                figure -> out.number(status.gate().getOrDefault(figure, 0L)));
        out.list(
                status.groups(),
                each ->
                        out.list(
                                each.partitions(),
                                progress -> writeFailing(out, progress.failing())));
        out.number(status.keys().messages()).number(status.keys().withoutKey());
        out.list(
                status.groups(),
                each ->
                        out.number(each.definition().id())
                                .list(
                                        each.jobs().activity(),
                                        worker -> writeActivity(out, worker)));
        out.list(
                status.groups(),
                each -> out.number(each.definition().id()).number(each.jobs().oldestWaiting()));
        out.list(status.partitions(), each -> out.number(each.purged()));
        out.list(
                status.groups(),
                each ->
                        out.number(each.definition().id())
                                .list(each.jobs().away(), worker -> writeAway(out, worker)));
    }

    /** Leaves out groups that the definition does not have. */
    public static StreamStatus read(Decoder in, StreamDefinition stream, String node) {
        long appended = in.number();
        List<PartitionStatus> partitions = readPartitions(in, node);
        List<Optional<GroupStatus>> groups = in.list(() -> readGroup(in, stream));
        Map<Long, JobStatus> jobs = new HashMap<>();
        in.list(() -> Map.entry(in.number(), readJobs(in)))
                .forEach(each -> jobs.put(each.getKey(), each.getValue()));
        Map<GateFigure, Long> gate = new EnumMap<>(GateFigure.class);
        Iterator<Long> figures = in.list(in::number).iterator();
        for (GateFigure figure : GateFigure.values()) {
            if (figures.hasNext()) {
                gate.put(figure, figures.next());
            }
        }
        Iterator<Optional<GroupStatus>> group = groups.iterator();
        groups = in.list(() -> withFailing(group.next(), in.list(() -> readFailing(in))));
        KeySample keys = new KeySample(in.integer(), in.integer());
        amend(in, jobs, () -> in.list(() -> readActivity(in)), JobStatus::with);
        amend(in, jobs, in::number, JobStatus::withOldestWaiting);
        Iterator<PartitionStatus> partition = partitions.iterator();
        partitions = in.list(() -> withPurged(partition.next(), in.number()));
        if (in.hasMore()) { // the previous release ends here
            amend(in, jobs, () -> in.list(() -> readAway(in)), JobStatus::withAway);
        }
        return new StreamStatus(
                stream,
                appended,
                partitions,
                groups.stream()
                        .flatMap(Optional::stream)
                        .map(each ->
                                each.with(
                                        jobs.getOrDefault(each.definition().id(), JobStatus.NONE)))
                        .toList(),
                List.of(),
                gate,
                keys);
    }

    /** Reads one more field of each group's jobs. */
    private static <T> void amend(
            Decoder in,
            Map<Long, JobStatus> jobs,
            Supplier<T> field,
            BiFunction<JobStatus, T, JobStatus> with) {
        for (Map.Entry<Long, T> each : in.list(() -> Map.entry(in.number(), field.get()))) {
            jobs.computeIfPresent(each.getKey(), (_, old) -> with.apply(old, each.getValue()));
        }
    }

    private static Optional<GroupStatus> withFailing(
            Optional<GroupStatus> group, List<Failing> byPartition) {
        Iterator<Failing> failing = byPartition.iterator();
        return group.map(each ->
                new GroupStatus(
                        each.definition(),
                        each.workers(),
                        each.partitions().stream()
                                .map(progress -> progress.with(failing.next()))
                                .toList(),
                        each.counts()));
    }

    private static void writeFailing(Encoder out, Failing failing) {
        out.number(failing.count()).number(failing.running()).number(failing.parked());
        out.number(failing.oldestAge()).text(failing.lastError());
    }

    private static Failing readFailing(Decoder in) {
        return new Failing(in.number(), in.number(), in.number(), in.number(), in.text());
    }

    private static void writeJobs(Encoder out, JobStatus jobs) {
        out.number(jobs.jobTimeMicros()).number(jobs.runnable());
        out.list(
                jobs.running(),
                each -> {
                    out.number(each.partition()).number(each.offset());
                    writeOptional(out, each.key())
                            .text(each.worker())
                            .number(each.attempt())
                            .number(each.age());
                });
        out.list(
                jobs.workerJobs(),
                each ->
                        out.text(each.clientId())
                                .number(each.running())
                                .number(each.oldestAge())
                                .flag(each.standby())
                                .flag(each.explicit()));
    }

    private static JobStatus readJobs(Decoder in) {
        return new JobStatus(
                in.number(),
                in.number(),
                in.list(() ->
                        new JobStatus.RunningJob(
                                in.integer(),
                                in.number(),
                                in.flag() ? in.text() : null,
                                in.text(),
                                in.integer(),
                                in.number())),
                in.list(() ->
                        new JobStatus.WorkerJobs(
                                in.text(), in.integer(), in.number(), in.flag(), in.flag())),
                List.of(),
                0,
                List.of());
    }

    private static void writeAway(Encoder out, JobStatus.AwayWorker worker) {
        out.text(worker.clientId()).number(worker.jobs()).number(worker.millisLeft());
    }

    private static JobStatus.AwayWorker readAway(Decoder in) {
        return new JobStatus.AwayWorker(in.text(), in.integer(), in.number());
    }

    private static void writeActivity(Encoder out, WorkerActivity worker) {
        out.text(worker.clientId()).list(worker.keyFilters(), out::text);
        out.bytes(worker.free().toByteArray()).bytes(worker.busy().toByteArray());
        out.bytes(worker.awaited().toByteArray());
    }

    private static WorkerActivity readActivity(Decoder in) {
        return new WorkerActivity(
                in.text(),
                in.list(in::text),
                new BigInteger(1, in.bytes()),
                new BigInteger(1, in.bytes()),
                new BigInteger(1, in.bytes()));
    }

    private static Encoder writeOptional(Encoder out, @Nullable String text) {
        return text == null ? out.flag(false) : out.flag(true).text(text);
    }

    static void writeSizes(Encoder out, PeerMessage.Sizes sizes) {
        writePartitions(out, sizes.partitions());
        out.list(
                sizes.ranges(),
                each ->
                        out.number(each.partition())
                                .number(each.offset())
                                .number(each.messages())
                                .number(each.position())
                                .number(each.bytes())
                                .number(each.times().min())
                                .number(each.times().max())
                                .flag(each.acknowledged()));
    }

    static PeerMessage.Sizes readSizes(Decoder in) {
        return new PeerMessage.Sizes(readPartitions(in, null), in.list(() -> readRange(in)));
    }

    private static RecordRange readRange(Decoder in) {
        return new RecordRange(
                in.integer(),
                in.number(),
                in.number(),
                in.number(),
                in.number(),
                new RecordRange.Times(in.number(), in.number()),
                in.flag());
    }

    private static PartitionStatus withPurged(PartitionStatus status, long purged) {
        return new PartitionStatus(
                status.partition(),
                status.start(),
                status.end(),
                status.bytes(),
                status.leader(),
                purged);
    }

    private static void writePartitions(Encoder out, List<PartitionStatus> partitions) {
        out.list(
                partitions,
                each ->
                        out.number(each.partition())
                                .number(each.start())
                                .number(each.end())
                                .number(each.bytes()));
    }

    private static List<PartitionStatus> readPartitions(Decoder in, @Nullable String leader) {
        return in.list(() ->
                new PartitionStatus(in.integer(), in.number(), in.number(), in.number(), leader));
    }

    private static Optional<GroupStatus> readGroup(Decoder in, StreamDefinition stream) {
        long id = in.number();
        List<String> workers = in.list(in::text);
        List<Progress> partitions = in.list(() -> readProgress(in));
        Iterator<Long> values = in.list(in::number).iterator();
        Map<GroupCounter, Long> counts = new EnumMap<>(GroupCounter.class);
        for (GroupCounter counter : GroupCounter.values()) {
            counts.put(counter, values.hasNext() ? values.next() : 0);
        }
        return stream.group(id).map(each -> new GroupStatus(each, workers, partitions, counts));
    }

    private static void writeProgress(Encoder out, Progress progress) {
        out.number(progress.partition()).number(progress.position()).number(progress.lag());
        writeOptional(
                out.number(progress.inFlight()).number(progress.oldestAge()),
                progress.activeWorker());
        out.number(progress.blocked().count());
        out.list(
                progress.blocked().oldest(),
                each ->
                        out.text(each.key())
                                .number(each.offset())
                                .number(each.queued())
                                .text(each.reason()));
    }

    private static Progress readProgress(Decoder in) {
        Supplier<BlockedKey> key =
                () -> new BlockedKey(in.text(), in.number(), in.integer(), in.text());
        return new Progress(
                in.integer(),
                in.number(),
                in.number(),
                in.integer(),
                in.number(),
                in.flag() ? in.text() : null,
                new BlockedKeys(in.integer(), in.list(key)));
    }
}
