package io.rotamq.core.stream.log;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Sha256;
import io.rotamq.core.stream.model.Callback;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@code stream-id} of each record of a partition. A log that was restored, or put back from a
 * snapshot, uses the offsets of its lost records again, and nothing in it shows that. So the
 * records that are stored after any opening of the partition get a new, random id. Owned by the
 * stream's shard; the ids may be read by any thread.
 */
public final class StreamIds {
    /** Sixteen digits, which no other id has, and below 2^53, so that JavaScript keeps it. */
    private static final long LOWEST = 1_000_000_000_000_000L;

    /**
     * A prime. An id leaves the same remainder as its stream's own, by which workers share
     * checkpoints.
     */
    private static final long MODULUS = 999_983;

    private final long stream;
    private final long seed;

    /** By offset. Records before the first have the stream's own id. */
    private volatile List<Span> spans = List.of();

    /** Where the log ended when it was opened. */
    private long firstOwn;

    /** Stores this opening's id; null until there is a record to store. */
    private Log.@Nullable Row ownRow;

    /** The records from an offset up to the next span, which share an id. */
    public record Span(long offset, long id) {
        private static Span of(Log.Row row) {
            return new Span(
                    ByteBuffer.wrap(row.key()).getLong(1), ByteBuffer.wrap(row.value()).getLong());
        }

        private Log.Row row() {
            return new Log.Row(
                    RowTable.STREAM_ID.key(Long.BYTES).putLong(offset).array(),
                    ByteBuffer.allocate(Long.BYTES).putLong(id).array());
        }
    }

    /**
     * @param stream the stream's own id
     * @param seed differs in each process, and stays secret
     */
    public StreamIds(long stream, long seed) {
        this.stream = stream;
        this.seed = seed;
    }

    /** Whether a {@code stream-id} is one of the stream with that id of its own. */
    public static boolean belongsTo(long id, long stream) {
        return id == stream || (id >= LOWEST && id % MODULUS == stream % MODULUS);
    }

    void load(OwnedLog log, long end, Callback<Boolean> then) {
        firstOwn = end;
        log.scanRows(
                RowTable.STREAM_ID.all(),
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                then.after(rows -> {
                    spans = rows.stream().map(Span::of).toList();
                    then.done(true);
                }));
    }

    public long at(long offset) {
        return at(offset, stream);
    }

    long at(long offset, long declared) {
        List<Span> all = spans;
        int index = indexOf(all, offset);
        return index < 0 ? declared : all.get(index).id();
    }

    /** The span of an offset in order with those before it, and with the latest ones after it. */
    public List<Span> around(long offset, int before, int after) {
        List<Span> all = new ArrayList<>(spans);
        if (all.isEmpty() || all.getFirst().offset() > 0) {
            all.addFirst(new Span(0, stream));
        }
        int next = indexOf(all, offset) + 1;
        List<Span> chosen = new ArrayList<>(all.subList(Math.max(0, next - 1 - before), next));
        chosen.addAll(all.subList(Math.max(next, all.size() - after), all.size()));
        return chosen;
    }

    /** The last span that begins at or before the offset; -1 if there is none. */
    private static int indexOf(List<Span> all, long offset) {
        int low = 0;
        int high = all.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (all.get(middle).offset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    /** The id of the latest records. */
    public long latest() {
        return at(Long.MAX_VALUE, stream);
    }

    /** Whether no record has been committed since the opening, and so no id either. */
    boolean lacksOwn(long end) {
        return end == firstOwn;
    }

    /**
     * Adds this opening's id to each append of records until one is committed, so that no record is
     * ever stored without it.
     */
    Log.Append withOwn(Log.Append append, long end, long wallMillis) {
        if (!lacksOwn(end) || append.records().isEmpty()) {
            return append;
        }
        if (ownRow == null) {
            Span own = new Span(firstOwn, newId(append.records().getFirst(), wallMillis));
            Stream<Span> earlier = spans.stream().filter(each -> each.offset() < firstOwn);
            spans = Stream.concat(earlier, Stream.of(own)).toList();
            ownRow = own.row();
        }
        List<Log.RowChange> rows = new ArrayList<>(append.rows());
        rows.add(ownRow);
        return new Log.Append(
                append.records(),
                append.cursors(),
                rows,
                append.essential(),
                append.follows(),
                append.freesSpace());
    }

    /** A digest, so that the id tells nothing about the seed. */
    private long newId(byte[] firstRecord, long wallMillis) {
        MessageDigest digest = Sha256.create();
        ByteBuffer numbers = ByteBuffer.allocate(3 * Long.BYTES);
        digest.update(numbers.putLong(seed).putLong(firstOwn).putLong(wallMillis).array());
        long random = ByteBuffer.wrap(digest.digest(firstRecord)).getLong();
        long lowest = LOWEST / MODULUS + 1;
        return (lowest + Math.floorMod(random, 7 * lowest)) * MODULUS + stream % MODULUS;
    }
}
