package io.rotamq.storage.cold;

import io.rotamq.core.port.Log;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Moves an idle log to another store, with its offsets and rows. Segments stay where they are, and
 * only their manifest entries move. Each step blocks, and can be repeated after a crash.
 */
public final class LogTransfer {
    private LogTransfer() {}

    /**
     * Copies what the target does not have yet. Both logs are tiered, or neither.
     *
     * @param progress takes the number of records left
     */
    public static void copy(Log source, Log target, List<String> cursors, LongConsumer progress)
            throws IOException {
        Log from = local(source);
        Log to = local(target);
        long epoch = Blocking.takeover(to);
        Blocking.Page head = Blocking.read(from, 0, 1);
        long first = head.entries().isEmpty() ? head.end() : head.entries().getFirst().offset();
        long next = Blocking.call(answer -> to.startAt(epoch, first, answer));
        while (next < head.end()) {
            List<Log.Entry> page = Blocking.read(from, next, Integer.MAX_VALUE).entries();
            if (page.isEmpty() || page.getFirst().offset() != next) {
                throw new IOException("offset " + next + " is missing");
            }
            List<byte[]> records = page.stream().map(Log.Entry::record).toList();
            next = Blocking.call(answer -> to.append(epoch, records, answer)) + records.size();
            progress.accept(head.end() - next);
        }
        copyRows(from, to, epoch);
        for (String name : cursors) {
            copyCursor(from, to, epoch, name);
        }
        if (source instanceof TieredLog old && target instanceof TieredLog moved) {
            copyCursor(from, to, epoch, TieredLog.START_CURSOR);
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

    /** An interrupted copy may have left rows that the source has deleted since. */
    private static void copyRows(Log from, Log to, long epoch) throws IOException {
        Log.RowRange all = Log.RowRange.ALL;
        if (!Blocking.rows(to, all).isEmpty()) {
            changeRows(to, epoch, List.of(new Log.RowChange.DeleteRange(all)));
        }
        for (List<Log.Row> page = Blocking.rows(from, all);
                !page.isEmpty();
                page = Blocking.rows(from, all.after(page.getLast()))) {
            changeRows(to, epoch, List.copyOf(page));
        }
    }

    private static void changeRows(Log log, long epoch, List<Log.RowChange> rows)
            throws IOException {
        Blocking.call(
                answer -> log.append(epoch, new Log.Append(List.of(), Map.of(), rows), answer));
    }

    private static void copyCursor(Log from, Log to, long epoch, String name) throws IOException {
        Log.Cursor cursor = Blocking.cursor(from, name).orElse(null);
        if (cursor != null) {
            Blocking.call(answer -> to.saveCursor(epoch, name, cursor, answer));
        }
    }

    private static Log local(Log log) {
        return log instanceof TieredLog tiered ? tiered.local() : log;
    }
}
