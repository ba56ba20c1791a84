package io.rotamq.core.stream.gate;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.model.GateFigure;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * How much a partition's {@code sequence} has in rows; stored, so that nobody has to count them.
 */
final class Totals {
    static final byte[] KEY = GateRows.TOTALS.key(0).array();

    /** Of all the gate's rows. */
    private static final byte VERSION = 1;

    /** In the stored order. */
    private static final List<GateFigure> FIGURES =
            List.of(
                    GateFigure.CHECKPOINTS,
                    GateFigure.WAITING_KEYS,
                    GateFigure.STOPPED_KEYS,
                    GateFigure.PARKED_MESSAGES,
                    GateFigure.PARKED_BYTES,
                    GateFigure.PENDING_REJECTIONS);

    private final Map<GateFigure, Long> values = new EnumMap<>(GateFigure.class);
    private long rejections;
    private boolean changed;

    /** False if the row has a newer format. */
    boolean read(Log.Row row) {
        ByteBuffer in = ByteBuffer.wrap(row.value());
        if (in.get() != VERSION) {
            return false;
        }
        rejections = in.getLong();
        FIGURES.forEach(figure -> values.put(figure, in.getLong()));
        return true;
    }

    long get(GateFigure figure) {
        return values.getOrDefault(figure, 0L);
    }

    Map<GateFigure, Long> all() {
        return values;
    }

    void add(GateFigure figure, long amount) {
        values.merge(figure, amount, Long::sum);
        changed = true;
    }

    /** The serial number for another row of {@link GateRows#REJECTED}. */
    long nextRejection() {
        changed = true;
        return rejections++;
    }

    void save(GateBatch batch) {
        if (changed) {
            changed = false;
            ByteBuffer out = ByteBuffer.allocate(1 + Long.BYTES * (1 + FIGURES.size()));
            out.put(VERSION).putLong(rejections);
            FIGURES.forEach(figure -> out.putLong(get(figure)));
            batch.change(new Log.Row(KEY, out.array()));
        }
    }
}
