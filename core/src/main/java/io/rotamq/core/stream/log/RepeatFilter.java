package io.rotamq.core.stream.log;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

/**
 * Keeps a resent QoS 2 publish out of a partition that has it [MQTT-4.3.3-10], by receipts that are
 * committed with the records. It comes before the partition's own filter, and takes one append at a
 * time, so that it reads committed rows. Owned by the stream's shard.
 *
 * <p>A partition cannot commit together with the publisher's session. Storing an intent first, or
 * deleting the receipt before PUBREC, would add a commit to every publish.
 */
final class RepeatFilter implements AppendFilter {
    /** A partition does not hear of the end of a session. */
    private static final long KEEP_MILLIS = 30L * 24 * 3_600_000;

    private static final long SWEEP_PAUSE_MILLIS = 3_600_000;
    private static final int SWEEP_ROWS = 128;
    private static final int SWEEP_BYTES = 64 << 10;

    private final OwnedLog log;
    private final EventLoop loop;
    private final BiConsumer<Log.Append, Callback<BitSet>> next;
    private final LongConsumer queuedChanged;

    /** The first is running. */
    private final Deque<Queued> queue = new ArrayDeque<>(0);

    private long queuedBytes;
    private boolean closed;
    private Log.RowRange unswept = RowTable.RECEIPTS.all();
    private long sweepAt = Long.MIN_VALUE;

    private record Queued(ReceiptBatch batch, long bytes, Callback<BitSet> then) {}

    RepeatFilter(
            OwnedLog log,
            EventLoop loop,
            BiConsumer<Log.Append, Callback<BitSet>> next,
            LongConsumer queuedChanged) {
        this.queuedChanged = queuedChanged;
        this.log = log;
        this.loop = loop;
        this.next = next;
    }

    /** Records without a tag pass through it only so as not to overtake others. */
    boolean takes(List<byte[]> records) {
        return !isIdle() || PublishAttempt.isAnyTagged(records);
    }

    @Override
    public void append(Log.Append published, Callback<BitSet> then) {
        // A producer sends one batch at a time, and bounds its own queue.
        long bytes =
                published.cursors().isEmpty()
                        ? published.records().stream().mapToLong(record -> record.length).sum()
                        : 0;
        count(bytes);
        queue.add(new Queued(new ReceiptBatch(published), bytes, then));
        if (queue.size() == 1) {
            loop.execute(this::runFirst);
        }
    }

    @Override
    public boolean isIdle() {
        return queue.isEmpty();
    }

    /** Every commit of the partition passes here. */
    Log.Append withReceipts(Log.Append commit) {
        ReceiptBatch running = isIdle() ? null : queue.element().batch();
        return running == null ? commit : running.complete(commit, loop.clock().wallMillis());
    }

    /** What is still queued holds no publisher back any more. */
    void close() {
        count(-queuedBytes);
        closed = true;
    }

    private void count(long bytes) {
        if (!closed) {
            queuedBytes += bytes;
            queuedChanged.accept(bytes);
        }
    }

    private void runFirst() {
        ReceiptBatch batch = queue.element().batch();
        Callback<BitSet> ended = Callback.of(_ -> committed(batch), this::failAll);
        Callback<List<Log.Row>> read =
                ended.after(rows -> next.accept(batch.withoutRepeats(rows), ended));
        List<byte[]> keys = batch.rowKeys();
        if (keys.isEmpty()) {
            read.done(List.of());
        } else if (loop.now() < sweepAt) {
            log.getRows(keys, read);
        } else {
            log.scanRows(
                    unswept,
                    SWEEP_ROWS,
                    SWEEP_BYTES,
                    ended.after(page -> {
                        sweep(page, batch);
                        log.getRows(keys, read);
                    }));
        }
    }

    /** Only appends add rows, so they can also delete the old ones, a page each. */
    private void sweep(List<Log.Row> page, ReceiptBatch batch) {
        long cutoff = loop.clock().wallMillis() - KEEP_MILLIS;
        page.stream().filter(row -> ClientReceipts.writtenAt(row) < cutoff).forEach(batch::expire);
        if (page.isEmpty()) {
            unswept = RowTable.RECEIPTS.all();
            sweepAt = loop.now() + SWEEP_PAUSE_MILLIS;
        } else {
            unswept = unswept.after(page.getLast());
        }
    }

    private void committed(ReceiptBatch batch) {
        Queued first = queue.remove();
        count(-first.bytes());
        if (!isIdle()) {
            loop.execute(this::runFirst);
        }
        first.then().done(batch.refused);
    }

    private void failAll(StreamException problem) {
        List<Queued> all = List.copyOf(queue);
        queue.clear();
        count(-queuedBytes);
        all.forEach(each -> each.then().failed(problem));
    }
}
