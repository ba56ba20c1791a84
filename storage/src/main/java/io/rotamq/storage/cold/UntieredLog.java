package io.rotamq.storage.cold;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A {@link TieredLog} as a move between stores sees it. Its objects stay where they are: their
 * manifest entries are part of its state, after the cursors.
 */
record UntieredLog(TieredLog tiered, Log local) implements Log {
    private static final byte SEGMENT = 's';

    /** The manifest blocks, which neither a shard nor a thread of the store may. */
    private interface Change {
        long make() throws IOException;
    }

    @Override
    public void takeover(long epoch, Answer answer) {
        tiered.disown();
        local.takeover(epoch, answer);
    }

    @Override
    public void readState(byte[] from, int maxBytes, RowReading reading) {
        local.readState(
                from,
                maxBytes,
                new RowReading() {
                    @Override
                    public void read(List<Row> cursors) {
                        if (cursors.isEmpty()) {
                            Thread.startVirtualThread(() -> reading.read(segments(from, maxBytes)));
                        } else {
                            reading.read(cursors);
                        }
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        reading.failed(failure);
                    }
                });
    }

    private List<Row> segments(byte[] from, int maxBytes) {
        List<Row> page = new ArrayList<>();
        long bytes = 0;
        for (Segment segment : tiered.manifest().segments(tiered.name())) {
            byte[] key =
                    ByteBuffer.allocate(1 + Long.BYTES).put(SEGMENT).putLong(segment.end()).array();
            if (bytes < maxBytes && Arrays.compareUnsigned(key, from) >= 0) {
                page.add(new Row(key, segment.encode()));
                bytes += key.length + page.getLast().value().length;
            }
        }
        return page;
    }

    @Override
    public void writeState(long epoch, List<Row> state, Answer answer) {
        Map<Boolean, List<Row>> isSegment =
                state.stream().collect(Collectors.partitioningBy(row -> row.key()[0] == SEGMENT));
        List<Row> cursors = isSegment.getOrDefault(false, List.of());
        List<Segment> segments =
                isSegment.getOrDefault(true, List.of()).stream()
                        .map(row -> Segment.decode(row.value()))
                        .toList();
        change(
                answer,
                () -> {
                    long end = Blocking.call(written -> local.writeState(epoch, cursors, written));
                    tiered.reloadStart();
                    tiered.manifest().addAll(segments);
                    return end;
                });
    }

    /** Forgets the segments first: another store may own their objects by now. */
    @Override
    public void clear(long epoch, boolean records, Row kept, Answer answer) {
        change(
                answer,
                () -> {
                    tiered.manifest().forget(tiered.name());
                    long end = Blocking.call(cleared -> local.clear(epoch, records, kept, cleared));
                    tiered.reloadStart();
                    return end;
                });
    }

    private static void change(Answer answer, Change change) {
        Thread.startVirtualThread(() -> {
            try {
                answer.done(change.make());
            } catch (IOException e) {
                answer.refused(
                        new Refusal.Failed(
                                new Store.Failure(
                                        Store.Failure.Cause.UNKNOWN,
                                        String.valueOf(e.getMessage()))));
            }
        });
    }

    @Override
    public void append(long epoch, List<byte[]> records, Answer answer) {
        local.append(epoch, records, answer);
    }

    @Override
    public void append(long epoch, Append append, Answer answer) {
        local.append(epoch, append, answer);
    }

    @Override
    public void read(long from, int max, Reading reading) {
        local.read(from, max, reading);
    }

    @Override
    public void read(long from, int max, int maxBytes, Reading reading) {
        local.read(from, max, maxBytes, reading);
    }

    @Override
    public void trim(long epoch, long to, Answer answer) {
        local.trim(epoch, to, answer);
    }

    @Override
    public void startAt(long epoch, long offset, Answer answer) {
        local.startAt(epoch, offset, answer);
    }

    @Override
    public void saveCursor(long epoch, String name, Cursor cursor, Answer answer) {
        local.saveCursor(epoch, name, cursor, answer);
    }

    @Override
    public void cursor(String name, CursorReading reading) {
        local.cursor(name, reading);
    }

    @Override
    public void getRows(List<byte[]> keys, RowReading reading) {
        local.getRows(keys, reading);
    }

    @Override
    public void scanRows(RowRange range, int max, int maxBytes, RowReading reading) {
        local.scanRows(range, max, maxBytes, reading);
    }
}
