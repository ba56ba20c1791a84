package io.rotamq.storage.cold;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A local log whose oldest records may be in segments. Only reads of those records need the object
 * store; their answers may be overtaken by others. Thread-safe.
 */
final class TieredLog implements Log {
    /** Holds {@link #start}: the local log's own start also moves when records are offloaded. */
    static final String START_CURSOR = "cold-start";

    private final String name;
    private final Log local;
    private final Manifest manifest;
    private final ColdReads coldReads;
    private final AtomicLong start;
    private volatile long end;
    private volatile long owner;

    /** The furthest trim requested under {@link #trimEpoch}, which may not be committed yet. */
    private long trimTarget;

    private long trimEpoch;

    TieredLog(String name, Log local, Manifest manifest, ColdReads coldReads) throws IOException {
        this.name = name;
        this.local = local;
        this.manifest = manifest;
        this.coldReads = coldReads;
        this.start = new AtomicLong(Blocking.position(local, START_CURSOR));
        this.end = Blocking.read(local, Long.MAX_VALUE, 1).end();
    }

    String name() {
        return name;
    }

    Manifest manifest() {
        return manifest;
    }

    Log local() {
        return local;
    }

    /** The epoch of the takeover in this process; 0 before it. */
    long owner() {
        return owner;
    }

    /** Everything before this offset is trimmed in both tiers. */
    long start() {
        return start.get();
    }

    long end() {
        return end;
    }

    boolean isDeleted() {
        return start() == Long.MAX_VALUE;
    }

    /** Ends offloading until the next takeover. */
    void disown() {
        owner = 0;
    }

    /** For a log whose state has been replaced; blocks. */
    void reloadStart() throws IOException {
        start.set(Blocking.position(local, START_CURSOR));
    }

    void advanceStart(long to) {
        start.accumulateAndGet(to, Math::max);
    }

    /** The segment with the first retained record at or after an offset; null if that is local. */
    @Nullable Segment segmentAt(long offset) {
        return manifest.find(name, Math.max(offset, start()));
    }

    @Override
    public void takeover(long epoch, Answer answer) {
        local.takeover(
                epoch,
                new Forwarding(
                        answer,
                        logEnd -> {
                            end = logEnd;
                            owner = epoch;
                            answer.done(logEnd);
                        }));
    }

    @Override
    public void append(long epoch, List<byte[]> records, Answer answer) {
        local.append(epoch, records, appended(records.size(), answer));
    }

    @Override
    public void append(long epoch, Append append, Answer answer) {
        local.append(epoch, append, appended(append.records().size(), answer));
    }

    @Override
    public long offloadedBefore() {
        return manifest.end(name);
    }

    @Override
    public Log untiered() {
        return new UntieredLog(this, local);
    }

    @Override
    public void getRows(List<byte[]> keys, RowReading reading) {
        local.getRows(keys, reading);
    }

    @Override
    public void scanRows(RowRange range, int max, int maxBytes, RowReading reading) {
        local.scanRows(range, max, maxBytes, reading);
    }

    @Override
    public void startAt(long epoch, long offset, Answer answer) {
        local.startAt(epoch, offset, appended(0, answer));
    }

    private Answer appended(int count, Answer answer) {
        return new Forwarding(
                answer,
                first -> {
                    end = first + count;
                    answer.done(first);
                });
    }

    @Override
    public void read(long from, int max, Reading reading) {
        read(from, max, Integer.MAX_VALUE, reading);
    }

    @Override
    public void read(long from, int max, int maxBytes, Reading reading) {
        if (segmentAt(from) != null) {
            coldReads.submit(this, from, max, maxBytes, reading);
            return;
        }
        local.read(
                Math.max(from, start()),
                max,
                maxBytes,
                new Reading() {
                    @Override
                    public void read(List<Entry> entries, long logEnd) {
                        if (segmentAt(from) == null) {
                            reading.read(entries, logEnd);
                        } else {
                            // Offloaded during the read, which may have skipped records.
                            coldReads.submit(TieredLog.this, from, max, maxBytes, reading);
                        }
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        reading.failed(failure);
                    }
                });
    }

    /** Saves the start before trimming locally: a crash in the reverse order could leave a gap. */
    @Override
    public synchronized void trim(long epoch, long to, Answer answer) {
        trimTarget =
                Math.max(Math.max(start(), Math.min(to, end)), epoch == trimEpoch ? trimTarget : 0);
        trimEpoch = epoch;
        Trim trim = new Trim(answer);
        local.saveCursor(epoch, START_CURSOR, new Cursor(trimTarget, new long[0]), trim);
        local.trim(epoch, to, new Forwarding(answer, trim::finish));
    }

    /** While the cold tier takes uploads, offloading makes the room and no record has to go. */
    @Override
    public Space space() {
        return coldReads.status().failsToUpload() ? local.space() : Space.AMPLE;
    }

    @Override
    public void saveCursor(long epoch, String reader, Cursor cursor, Answer answer) {
        local.saveCursor(epoch, reader, cursor, answer);
    }

    @Override
    public void cursor(String reader, CursorReading reading) {
        local.cursor(reader, reading);
    }

    @Override
    public void deleteCursor(long epoch, String reader, Answer answer) {
        local.deleteCursor(epoch, reader, answer);
    }

    @Override
    public void delete(long epoch, Answer answer) {
        local.delete(
                epoch,
                new Forwarding(
                        answer,
                        first -> {
                            advanceStart(Long.MAX_VALUE);
                            // The store's own thread must not wait for a commit.
                            Thread.startVirtualThread(() -> deleteSegments(first, answer));
                        }));
    }

    private void deleteSegments(long first, Answer answer) {
        try {
            manifest.delete(name);
            answer.done(first);
        } catch (IOException e) {
            answer.refused(
                    new Refusal.Failed(
                            new Store.Failure(
                                    Store.Failure.Cause.UNKNOWN, String.valueOf(e.getMessage()))));
        }
    }

    /** Passes a refusal on and handles success itself. */
    private record Forwarding(Answer answer, LongConsumer onDone) implements Answer {
        @Override
        public void done(long offset) {
            onDone.accept(offset);
        }

        @Override
        public void refused(Refusal refusal) {
            answer.refused(refusal);
        }
    }

    /** Hears of the saved start, then of the local trim, and answers for both. */
    private final class Trim implements Answer {
        private final Answer answer;
        private @Nullable Refusal refusal;

        Trim(Answer answer) {
            this.answer = answer;
        }

        @Override
        public void done(long saved) {
            advanceStart(saved);
        }

        @Override
        public void refused(Refusal reason) {
            refusal = reason;
        }

        void finish(long localFirst) {
            if (refusal != null) {
                answer.refused(refusal);
                return;
            }
            Segment oldest = segmentAt(0);
            answer.done(Math.max(start(), oldest == null ? localFirst : oldest.first()));
        }
    }
}
