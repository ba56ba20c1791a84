package io.rotamq.core.stream.parking;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.port.Log;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Decides when the oldest unfinished jobs of a partition are parked, and copies them in order. It
 * acts only while some job fails or the oldest is stuck, and only if that frees more records than
 * it copies or the cursor is running out of room.
 */
@Internal
public final class JobParker {
    /** While none fails, a job is parked once it has been the oldest for so long. */
    private static final long STUCK_MILLIS = 10_000;

    /** Looking for a gain takes time in proportion to the cursor. */
    private static final int EXAMINED_BYTES_PER_MILLI = 256;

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
     * @param room how many more jobs the subscription may park
     */
    public void tick(long end, boolean failing, long room) {
        long now = loop.now();
        long first = unfinished.firstInLog(-1);
        if (first != oldest) {
            oldest = first;
            oldestSince = now;
        }
        boolean stuck = first >= 0 && (failing || now - oldestSince >= STUCK_MILLIS);
        if (!stuck || copying || now < notBefore || room <= 0) {
            return;
        }
        ParkingPolicy.Limits limits = policy.limits();
        int cursorBytes = unfinished.encodedSize();
        notBefore = now + cursorBytes / EXAMINED_BYTES_PER_MILLI;
        long before = unfinished.worthParkingBefore(end, limits.finishedBehind());
        if (cursorBytes >= limits.cursorBytes() / 4 * 3) {
            before = Math.max(before, first + (end - first) / 2);
        }
        if (before > first && policy.isAllowed()) {
            copying = true;
            new Copy(before, room).readFrom(first);
        }
    }

    /** One pass over the jobs before an offset. */
    private final class Copy {
        private final long before;
        private final List<StreamRecord> batch = new ArrayList<>();
        private long batchBytes;
        private long room;

        Copy(long before, long room) {
            this.before = before;
            this.room = room;
        }

        void readFrom(long offset) {
            long from = unfinished.inLog.ceiling(offset, before);
            boolean ended = from >= before || room <= 0;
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
                }
            }
            readFrom(missing ? from + 1 : records.getLast().offset() + 1);
        }

        private void write(long next) {
            List<StreamRecord> copied = batch.stream().filter(this::isUnfinished).toList();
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
                    outcome.after(
                            _ -> {
                                copied.stream()
                                        .filter(this::isUnfinished)
                                        .forEach(record -> unfinished.park(record.offset()));
                                readFrom(next);
                            });
            jobs.partition.log().append(new Log.Append(List.of(), Map.of(), rows), written);
        }

        private boolean isUnfinished(StreamRecord record) {
            return unfinished.inLog.contains(record.offset());
        }
    }
}
