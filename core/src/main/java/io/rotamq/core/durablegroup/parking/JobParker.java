package io.rotamq.core.durablegroup.parking;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Decides when the oldest unfinished jobs of a partition are parked, and copies them in order. It
 * acts only while some job fails or the oldest is stuck, and only if that frees more records than
 * it copies, the disk or the cursor is running out of room, or the jobs have gone to the cold tier.
 */
public final class JobParker {
    /** While none fails, a job is parked once it has been the oldest for so long. */
    private static final long STUCK_MILLIS = 10_000;

    /** Looking for a gain takes time in proportion to the cursor. */
    private static final int EXAMINED_BYTES_PER_MILLI = 256;

    /** On a nearly full disk, a freed record is worth so many copies. */
    private static final int WORTH_WHEN_FULL = 10;

    /** Bounds a pass on a nearly full disk, or over the cold tier. */
    private static final long PASS_BYTES = 8 << 20;

    /** An offloaded job is parked once it has been the oldest for so long while some job fails. */
    private static final long COLD_MILLIS = 1_000;

    /** A larger backlog is what the cold tier is for. */
    private static final long MAX_COLD_JOBS = 10_000;

    private static final long MAX_COLD_BYTES = 64 << 20;

    private static final long RETRY_MILLIS = 5_000;
    private static final int READ_RECORDS = 1_024;
    private static final int BATCH_RECORDS = 2_048;
    private static final int BATCH_BYTES = 512 << 10;

    private final ParkedJobs jobs;
    private final UnfinishedOffsets unfinished;
    private final ParkingPolicy policy;
    private final EventLoop loop;
    private final Callback<Long> outcome;

    private boolean copying;
    private long oldest = -1;
    private long oldestSince;
    private long notBefore = Long.MIN_VALUE;

    /** The mean of the latest batch. */
    private long recordBytes = 1;

    /**
     * Where the latest pass began. On a nearly full disk the next waits until retention has removed
     * that, since another group or the stream's limits may keep the log anyway.
     */
    private long mustBeTrimmed = -1;

    public JobParker(
            ParkedJobs jobs,
            ParkingPolicy policy,
            EventLoop loop,
            Consumer<StreamException> storageFailed) {
        this.jobs = jobs;
        this.unfinished = jobs.unfinished;
        this.policy = policy;
        this.loop = loop;
        this.outcome =
                Callback.of(
                        _ -> copying = false,
                        problem -> {
                            copying = false;
                            notBefore = loop.now() + RETRY_MILLIS;
                            storageFailed.accept(problem);
                        });
    }

    /**
     * Begins to park if that is due.
     *
     * @param end the first offset that the saved cursor has not read
     * @param failing whether any job of the partition is failing or delayed
     * @param room how many more jobs the group may park
     * @param maxCursorBytes the encoded size that the cursor may have
     */
    public void tick(long end, boolean failing, long room, int maxCursorBytes) {
        long now = loop.now();
        long first = unfinished.firstInLog(-1);
        if (first != oldest) {
            oldest = first;
            oldestSince = now;
        }
        Log.Space space = jobs.partition.log().space();
        mustBeTrimmed = space == Log.Space.AMPLE ? -1 : mustBeTrimmed;
        boolean freed = jobs.partition.start() > mustBeTrimmed;
        boolean full = space != Log.Space.AMPLE && freed;
        boolean stuck = first >= 0 && (failing || now - oldestSince >= STUCK_MILLIS);
        if (!stuck
                || copying
                || now < notBefore
                || room <= 0
                || (space == Log.Space.NEARLY_FULL && !freed)) {
            return;
        }
        int cursorBytes = unfinished.encodedSize();
        notBefore = now + cursorBytes / EXAMINED_BYTES_PER_MILLI;
        long before =
                full
                        ? unfinished.worthParkingBefore(end, 1, WORTH_WHEN_FULL)
                        : unfinished.worthParkingBefore(end, policy.limits().finishedBehind(), 1);
        if (cursorBytes >= maxCursorBytes / 4 * 3) {
            before = Math.max(before, first + (end - first) / 2);
        }
        if (before > first) {
            new Copy(before, room, full ? PASS_BYTES : Long.MAX_VALUE).start(first);
        } else if (failing && now - oldestSince >= COLD_MILLIS) {
            parkCold(first, Math.min(end, jobs.partition.log().offloadedBefore()), room);
        }
    }

    /** A local copy lets an operator see and skip a job during an outage of the cold tier. */
    private void parkCold(long first, long before, long room) {
        long limit = Math.min(MAX_COLD_JOBS, MAX_COLD_BYTES / recordBytes);
        if (first < before && unfinished.parked() < limit) {
            new Copy(before, Math.min(room, limit - unfinished.parked()), PASS_BYTES).start(first);
        }
    }

    /** One pass over the jobs before an offset. */
    private final class Copy {
        private final long before;
        private final List<StreamRecord> batch = new ArrayList<>();
        private long batchBytes;
        private long room;
        private long roomBytes;
        private long first;

        Copy(long before, long room, long roomBytes) {
            this.before = before;
            this.room = room;
            this.roomBytes = roomBytes;
        }

        void start(long offset) {
            copying = true;
            first = offset;
            readFrom(offset);
        }

        void readFrom(long offset) {
            long from = unfinished.inLog.ceiling(offset, before);
            boolean ended = from >= before || room <= 0 || roomBytes <= 0;
            if (jobs.isClosed() || jobs.partition.isClosed() || (ended && batch.isEmpty())) {
                outcome.done(from);
            } else if (ended || batch.size() >= BATCH_RECORDS || batchBytes >= BATCH_BYTES) {
                write(from);
            } else {
                int count = (int) Math.min(READ_RECORDS, before - from);
                jobs.partition.read(from, count, outcome.after(read -> collect(from, read)));
            }
        }

        private void collect(long from, List<StreamRecord> records) {
            boolean missing = records.isEmpty() || records.getFirst().offset() != from;
            if (missing && unfinished.inLog.contains(from)) {
                outcome.failed(
                        StreamException.unavailable(
                                "offset "
                                        + from
                                        + " is missing from partition "
                                        + jobs.partition.index()));
                return;
            }
            for (StreamRecord record : records) {
                if (record.offset() < before && isUnfinished(record)) {
                    batch.add(record);
                    batchBytes += record.size();
                    room--;
                    roomBytes -= record.size();
                }
            }
            readFrom(missing ? from + 1 : records.getLast().offset() + 1);
        }

        private void write(long next) {
            List<StreamRecord> copied = batch.stream().filter(this::isUnfinished).toList();
            recordBytes = batchBytes / batch.size();
            batch.clear();
            batchBytes = 0;
            if (copied.isEmpty()) {
                readFrom(next);
                return;
            }
            List<Log.RowChange> rows = new ArrayList<>();
            copied.forEach(record -> rows.addAll(jobs.rows.store(record)));
            unfinished.copiedBefore =
                    Math.max(unfinished.copiedBefore, copied.getLast().offset() + 1);
            Callback<Long> written =
                    outcome.after(_ -> {
                        mustBeTrimmed = first;
                        copied.stream()
                                .filter(this::isUnfinished)
                                .forEach(record -> unfinished.park(record.offset()));
                        readFrom(next);
                    });
            jobs.partition
                    .log()
                    .append(new Log.Append(List.of(), Map.of(), rows).freeingSpace(), written);
        }

        private boolean isUnfinished(StreamRecord record) {
            return unfinished.inLog.contains(record.offset());
        }
    }
}
