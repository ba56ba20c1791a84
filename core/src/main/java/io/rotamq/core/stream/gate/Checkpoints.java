package io.rotamq.core.stream.gate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.model.Callback;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoints of a partition. An append writes those that it changed as one row of a bounded
 * journal, whose checkpoints are all in memory. A checkpoint gets a row of its own only when its
 * latest entry leaves the journal. So an active key costs no read and no row, and an idle one no
 * heap.
 */
final class Checkpoints {
    /** Bounds what the next owner has to read. */
    private static final int MAX_JOURNAL_ROWS = 8_192;

    /** Beyond twice what it adds, an append moves no more than this out of the journal. */
    private static final int CATCH_UP_BYTES = 256 << 10;

    private static final int MAX_GENERATIONS = 256;

    private final OwnedLog log;
    private final GateBudget budget;
    private final Map<String, Checkpoint> recent = new HashMap<>();
    private final Deque<JournalRow> journal = new ArrayDeque<>();
    private List<Checkpoint> changed = new ArrayList<>();
    private long nextSerial;
    private long heapBytes;

    private record JournalRow(long serial, List<Checkpoint> checkpoints, long heapBytes) {
        /** Whether all have later entries. Forgets those that it passes, to look at each once. */
        boolean isSuperseded() {
            while (!checkpoints.isEmpty() && checkpoints.getLast().journal != serial) {
                checkpoints.removeLast();
            }
            return checkpoints.isEmpty();
        }
    }

    Checkpoints(OwnedLog log, GateBudget budget) {
        this.log = log;
        this.budget = budget;
    }

    void load(Callback<Boolean> then) {
        GateRows.forEach(log, GateRows.JOURNAL.all(), this::replay, then);
    }

    private void replay(Log.Row row) {
        nextSerial = GateRows.afterPrefix(row).getLong();
        for (ByteBuffer in = ByteBuffer.wrap(row.value()); in.hasRemaining(); ) {
            changed(recent.computeIfAbsent(Checkpoint.readName(in), Checkpoint::new).read(in));
        }
        endRow();
    }

    /** Null unless it is in memory. */
    @Nullable Checkpoint recent(String name) {
        return recent.get(name);
    }

    /** The checkpoints by name, in the order given; a new one for a name that has none. */
    void get(Collection<String> names, Callback<Map<String, Checkpoint>> then) {
        Map<String, Checkpoint> found = new LinkedHashMap<>();
        List<byte[]> keys = new ArrayList<>();
        for (String name : names) {
            Checkpoint known = recent.get(name);
            if (known == null) {
                keys.add(GateRows.CHECKPOINT.key(name, 0).array());
            }
            found.put(name, known == null ? new Checkpoint(name) : known);
        }
        if (keys.isEmpty()) {
            then.done(found);
            return;
        }
        log.getRows(
                keys,
                then.after(rows -> {
                    for (Log.Row row : rows) {
                        found.computeIfPresent(
                                Checkpoint.readName(GateRows.afterPrefix(row)),
                                (_, each) -> each.read(ByteBuffer.wrap(row.value())));
                    }
                    then.done(found);
                }));
    }

    /**
     * The names of a key's generations that have stored parked records, of which it reads one each.
     */
    void findWaiting(String key, Callback<List<String>> then) {
        byte[] prefix = GateRows.PARKED.key(Checkpoint.name(key, null), 0).array();
        findWaiting(Log.RowRange.withPrefix(prefix), new ArrayList<>(), then);
    }

    private void findWaiting(Log.RowRange range, List<String> names, Callback<List<String>> then) {
        log.scanRows(
                range,
                1,
                1,
                then.after(rows -> {
                    if (rows.isEmpty() || names.size() == MAX_GENERATIONS) {
                        then.done(names);
                        return;
                    }
                    names.add(Checkpoint.readName(GateRows.afterPrefix(rows.getFirst())));
                    byte[] same = GateRows.PARKED.key(names.getLast(), 0).array();
                    findWaiting(
                            new Log.RowRange(Log.RowRange.withPrefix(same).to(), range.to()),
                            names,
                            then);
                }));
    }

    /** Makes the checkpoint part of the next append. */
    void changed(Checkpoint checkpoint) {
        if (checkpoint.journal != nextSerial) {
            if (checkpoint.journal < 0) {
                recent.put(checkpoint.name, checkpoint);
            }
            checkpoint.journal = nextSerial;
            changed.add(checkpoint);
        }
    }

    List<Checkpoint> changed() {
        return changed;
    }

    /** Adds the changed checkpoints to their append. */
    void save(GateBatch batch) {
        if (changed.isEmpty()) {
            return;
        }
        int size = 0;
        for (Checkpoint each : changed) {
            size += each.name.length() + each.encodedBytes();
        }
        ByteBuffer out = ByteBuffer.allocate(size);
        for (Checkpoint each : changed) {
            each.write(out.put(each.name.getBytes(ISO_8859_1)));
        }
        batch.change(new Log.Row(journalKey(nextSerial), out.array()));
        long allowance = 2 * endRow() + CATCH_UP_BYTES;
        // A row that is deleted soon need not reach the store's files.
        while (journal.element().isSuperseded()) {
            removeOldest(batch);
        }
        long limit = budget.journalBytes();
        while (allowance > 0 && (heapBytes > limit || journal.size() > MAX_JOURNAL_ROWS)) {
            allowance -= removeOldest(batch);
        }
    }

    private long endRow() {
        long bytes = 0;
        for (Checkpoint each : changed) {
            bytes += each.heapBytes();
        }
        journal.add(new JournalRow(nextSerial++, changed, bytes));
        heapBytes += bytes;
        changed = new ArrayList<>();
        return bytes;
    }

    private long removeOldest(GateBatch batch) {
        JournalRow row = journal.remove();
        for (Checkpoint each : row.checkpoints()) {
            if (each.journal == row.serial()) {
                recent.remove(each.name);
                each.journal = -1;
                batch.change(
                        new Log.Row(
                                GateRows.CHECKPOINT.key(each.name, 0).array(),
                                each.write(ByteBuffer.allocate(each.encodedBytes())).array()));
            }
        }
        batch.change(new Log.RowChange.Delete(journalKey(row.serial())));
        heapBytes -= row.heapBytes();
        return row.heapBytes();
    }

    private static byte[] journalKey(long serial) {
        return GateRows.JOURNAL.key(Long.BYTES).putLong(serial).array();
    }
}
