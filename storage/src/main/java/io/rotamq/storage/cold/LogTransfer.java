package io.rotamq.storage.cold;

import io.rotamq.core.port.Log;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Moves an idle log to another store, with its offsets and rows. Segments stay where they are, and
 * only their manifest entries move. Each step blocks, and can be repeated after a crash.
 */
public final class LogTransfer {
    /** Nearly as much as one entry of a Raft log holds. */
    private static final int PAGE_BYTES = 1_800 << 10;

    private LogTransfer() {}

    /** The number of local records and of rows. */
    public static long size(Log log) throws IOException {
        Blocking.Page head = Blocking.read(local(log), 0, 1);
        return head.end() - first(head) + countRows(local(log));
    }

    /**
     * Copies what the target does not have yet. Both logs are tiered, or neither.
     *
     * @param progress takes how much of the {@link #size} is left
     */
    public static void copy(Log source, Log target, List<String> cursors, LongConsumer progress)
            throws IOException {
        Log from = local(source);
        Log to = local(target);
        long epoch = Blocking.takeover(to);
        long rows = countRows(from);
        copyRecords(from, to, epoch, left -> progress.accept(left + rows));
        copyRows(from, to, epoch, copied -> progress.accept(rows - copied));
        copyCursors(from, to, epoch, cursors);
        if (source instanceof TieredLog old && target instanceof TieredLog moved) {
            copyCursors(from, to, epoch, List.of(TieredLog.START_CURSOR));
            moved.advanceStart(old.start());
            moved.manifest().copy(old.manifest(), old.name());
        }
    }

    /** Deletes a copied log, but not its objects. */
    public static void release(Log source) throws IOException {
        if (source instanceof TieredLog tiered) {
            tiered.manifest().forget(tiered.name());
            tiered.advanceStart(Long.MAX_VALUE);
        }
        delete(local(source));
    }

    /** Deletes a log with its objects. */
    public static void delete(Log log) throws IOException {
        long epoch = Blocking.takeover(local(log));
        Blocking.call(answer -> log.delete(epoch, answer));
    }

    private static long first(Blocking.Page head) {
        return head.entries().isEmpty() ? head.end() : head.entries().getFirst().offset();
    }

    /** Each page is read while the one before it is committed. */
    private static void copyRecords(Log from, Log to, long epoch, LongConsumer left)
            throws IOException {
        Blocking.Page head = Blocking.read(from, 0, 1);
        long next = Blocking.call(answer -> to.startAt(epoch, first(head), answer));
        left.accept(Math.max(0, head.end() - next));
        CompletableFuture<Blocking.Page> reading = readPage(from, next);
        while (next < head.end()) {
            List<Log.Entry> page = Blocking.join(reading).entries();
            if (page.isEmpty() || page.getFirst().offset() != next) {
                throw new IOException("offset " + next + " is missing");
            }
            reading = readPage(from, next + page.size());
            List<byte[]> records = page.stream().map(Log.Entry::record).toList();
            next = Blocking.call(answer -> to.append(epoch, records, answer)) + records.size();
            left.accept(head.end() - next);
        }
    }

    private static CompletableFuture<Blocking.Page> readPage(Log log, long from) {
        return Blocking.startRead(log, from, Integer.MAX_VALUE, PAGE_BYTES);
    }

    private static long countRows(Log log) throws IOException {
        Log.RowRange all = Log.RowRange.ALL;
        long count = 0;
        for (List<Log.Row> page = Blocking.rows(log, all);
                !page.isEmpty();
                page = Blocking.rows(log, all.after(page.getLast()))) {
            count += page.size();
        }
        return count;
    }

    /** An interrupted copy may have left rows that the source has deleted since. */
    private static void copyRows(Log from, Log to, long epoch, LongConsumer progress)
            throws IOException {
        Log.RowRange all = Log.RowRange.ALL;
        if (!Blocking.rows(to, all).isEmpty()) {
            changeRows(to, epoch, List.of(new Log.RowChange.DeleteRange(all)));
        }
        long copied = 0;
        for (List<Log.Row> page = Blocking.rows(from, all);
                !page.isEmpty();
                page = Blocking.rows(from, all.after(page.getLast()))) {
            changeRows(to, epoch, List.copyOf(page));
            copied += page.size();
            progress.accept(copied);
        }
    }

    private static void changeRows(Log log, long epoch, List<Log.RowChange> rows)
            throws IOException {
        Blocking.call(
                answer -> log.append(epoch, new Log.Append(List.of(), Map.of(), rows), answer));
    }

    private static void copyCursors(Log from, Log to, long epoch, List<String> names)
            throws IOException {
        Map<String, Log.Cursor> cursors = new HashMap<>();
        for (String name : names) {
            Blocking.cursor(from, name).ifPresent(cursor -> cursors.put(name, cursor));
        }
        if (!cursors.isEmpty()) {
            Log.Append append = new Log.Append(List.of(), cursors, List.of(), true);
            Blocking.call(answer -> to.append(epoch, append, answer));
        }
    }

    private static Log local(Log log) {
        return log instanceof TieredLog tiered ? tiered.local() : log;
    }
}
