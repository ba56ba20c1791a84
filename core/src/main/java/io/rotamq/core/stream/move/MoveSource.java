package io.rotamq.core.stream.move;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.OperationQueue;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers the {@link MoveTarget} of a partition that leaves this slot. It sends records and rows
 * while the partition is served, seals it when the copy has caught up, and then sends the rest with
 * the cursors. Owned by the stream's shard.
 */
public final class MoveSource {
    static final int BEGIN = 0;
    static final int NEXT = 1;

    private static final int PAGE_BYTES = 512 << 10;
    private static final int PAGE_RECORDS = 16_384;

    /** Deleting this absent row proves that the term still commits. */
    private static final Log.RowChange BARRIER =
            new Log.RowChange.Delete(RowTable.MOVE.key(1).array());

    private final Owner owner;
    private final OwnedLog log;
    private final OperationQueue requests;
    private @Nullable Copy copy;

    /** The term of the partition's present slot. */
    public interface Owner {
        /** Null unless it is being served. */
        @Nullable Partition partition();

        /** Identifies the committed seal; 0 if there is none. */
        long seal();

        /** Stops serving for good, and takes the log over. */
        void seal(Callback<Long> then);
    }

    /** One attempt of the target, which begins another after any failure. */
    private static final class Copy {
        final long id;
        final RowCopy rows = new RowCopy();
        long offset;
        byte[] stateFrom = new byte[0];
        boolean started;

        Copy(long id, long offset) {
            this.id = id;
            this.offset = offset;
        }
    }

    /**
     * @param log untiered
     */
    public MoveSource(Owner owner, OwnedLog log, EventLoop loop) {
        this.owner = owner;
        this.log = log;
        this.requests = new OperationQueue(loop);
    }

    public void handle(Decoder in, Callback<Encoder> reply) {
        requests.submit(
                done -> {
                    // Read once: it turns 0 when the catalog records the arrival, and an answer
                    // without the seal would make the target discard its complete copy.
                    long seal = owner.seal();
                    if (owner.partition() == null && seal == 0) {
                        done.failed(StreamException.unavailable("its slot has not opened it"));
                    } else if (in.integer() == BEGIN) {
                        begin(in.number(), in.number(), in.bytes(), seal, done);
                    } else {
                        next(in.number(), seal, done.after(page -> done.done(page.encode())));
                    }
                },
                reply);
    }

    /**
     * The target discards what this answer contradicts, so a deposed leader must not give it. Equal
     * last records show that two logs have one history.
     */
    private void begin(long id, long end, byte[] last, long seal, Callback<Encoder> then) {
        Partition served = owner.partition();
        Callback<List<Log.Entry>> compare =
                then.after(found -> {
                    boolean resumes =
                            found.stream()
                                    .anyMatch(each ->
                                            each.offset() == end - 1
                                                    && Arrays.equals(each.record(), last));
                    copy = new Copy(id, resumes ? end : 0);
                    then.done(new Encoder().number(seal).flag(resumes));
                });
        (served == null ? log : served.log())
                .changeRows(
                        List.of(BARRIER),
                        then.after(_ -> log.read(Math.max(0, end - 1), 1, PAGE_BYTES, compare)));
    }

    private void next(long id, long seal, Callback<MovePage> then) {
        Copy current = copy;
        if (current == null || current.id != id) {
            then.failed(StreamException.unavailable("another copy has begun"));
            return;
        }
        Partition served = owner.partition();
        if (served != null && !current.started) {
            served.log().watchRows(current.rows::changed);
        }
        current.started = true;
        Callback<MovePage> ended =
                Callback.of(
                        then::done,
                        problem -> {
                            copy = null;
                            then.failed(problem);
                        });
        current.rows.next(
                log,
                PAGE_BYTES,
                ended.after(rows -> readRecords(current, rows, served, seal, ended)));
    }

    private void readRecords(
            Copy current,
            RowCopy.Part rows,
            @Nullable Partition served,
            long seal,
            Callback<MovePage> then) {
        long end = served == null ? Long.MAX_VALUE : served.end();
        log.read(
                current.offset,
                PAGE_RECORDS,
                PAGE_BYTES,
                then.after(entries -> {
                    long first = entries.isEmpty() ? current.offset : entries.getFirst().offset();
                    current.offset = first + entries.size();
                    Page page =
                            new Page(
                                    first,
                                    entries.stream().map(Log.Entry::record).toList(),
                                    rows.changes());
                    Callback<Long> more =
                            then.after(id -> then.done(page.with(List.of(), id, MovePage.MORE)));
                    if (!rows.complete() || !(entries.isEmpty() || current.offset >= end)) {
                        more.done(seal);
                    } else if (served != null) {
                        owner.seal(more);
                    } else {
                        readState(current, page, seal, then);
                    }
                }));
    }

    private record Page(long first, List<byte[]> records, List<Log.RowChange> rows) {
        MovePage with(List<Log.Row> state, long seal, long start) {
            return new MovePage(first, records, rows, state, seal, start);
        }
    }

    private void readState(Copy current, Page page, long seal, Callback<MovePage> then) {
        log.readState(
                current.stateFrom,
                PAGE_BYTES,
                then.after(state -> {
                    if (state.isEmpty()) {
                        log.trim(0, then.after(start -> then.done(page.with(state, seal, start))));
                    } else {
                        current.stateFrom = state.getLast().nextKey();
                        then.done(page.with(state, seal, MovePage.MORE));
                    }
                }));
    }
}
