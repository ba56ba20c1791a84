package io.rotamq.core.stream.gate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Log;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How far one key and generation has come, and which of its records are parked. */
final class Checkpoint {
    /** Of {@link #next}, until the first record comes. */
    static final long UNKNOWN = -1;

    /** How many of the latest numbers have the digest of their payload. */
    static final int HISTORY = Integer.SIZE;

    private static final int WAITS = 1;
    private static final int STOPPED = 2;
    private static final int FIXED_BYTES = 1 + Long.BYTES + Integer.BYTES;
    private static final int WAIT_BYTES = 2 * Long.BYTES + Integer.BYTES;
    private static final int PARKED_BYTES = Long.BYTES + Integer.BYTES;
    private static final int HEAP_BYTES = 320;
    private static final int PARKED_HEAP_BYTES = 88;
    private static final NavigableMap<Long, Early> NONE = Collections.emptyNavigableMap();

    /**
     * A parked record.
     *
     * @param arrival 0 once the checkpoint has been read back: only the record's own row stores it
     */
    private record Early(int digest, long arrival) {}

    /** What is known of a payload with a number. */
    enum Match {
        SAME,
        OTHER,
        UNKNOWN
    }

    /** The key and the generation in UTF-8, each behind two bytes of length; a byte per char. */
    final String name;

    private long next = UNKNOWN;

    /** Bit n is set if {@link #digests} has number {@code next - 1 - n}. */
    private int known;

    private final int[] digests = new int[HISTORY];

    /** By number. */
    private NavigableMap<Long, Early> parked = NONE;

    /** When the longest wait began. A record that came earlier counts as having come then. */
    long since;

    /** The numbers that were skipped since the last record. */
    long gap;

    boolean stopped;

    /** Its stored row of {@link #indexKey}. */
    byte @Nullable [] indexed;

    /** The serial number of its latest entry in the journal. */
    long journal = -1;

    Checkpoint(String name) {
        this.name = name;
    }

    /** The name of a key and a generation; without a generation, what all its names begin with. */
    static String name(String key, @Nullable String generation) {
        return field(key) + (generation == null ? "" : field(generation));
    }

    private static String field(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        ByteBuffer out = ByteBuffer.allocate(Short.BYTES + bytes.length);
        return new String(out.putShort((short) bytes.length).put(bytes).array(), ISO_8859_1);
    }

    /** Reads a name, which delimits itself. */
    static String readName(ByteBuffer in) {
        int start = in.position();
        for (int field = 0; field < 2; field++) {
            in.position(in.position() + Short.BYTES + in.getChar(in.position()));
        }
        return new String(in.array(), in.arrayOffset() + start, in.position() - start, ISO_8859_1);
    }

    String key() {
        return text(Short.BYTES, keyEnd());
    }

    String generation() {
        return text(keyEnd() + Short.BYTES, name.length());
    }

    private int keyEnd() {
        return Short.BYTES + (name.charAt(0) << Byte.SIZE | name.charAt(1));
    }

    private String text(int from, int to) {
        return new String(name.substring(from, to).getBytes(ISO_8859_1), UTF_8);
    }

    long next() {
        return next;
    }

    Match match(long number, int digest) {
        Early early = parked.isEmpty() ? null : parked.get(number);
        Integer other = early == null ? null : Integer.valueOf(early.digest());
        long age = next - 1 - number;
        if (other == null && age >= 0 && age < HISTORY && (known >>> age & 1) != 0) {
            other = digests[(int) (number % HISTORY)];
        }
        return other == null ? Match.UNKNOWN : other == digest ? Match.SAME : Match.OTHER;
    }

    /** The next record is stored. */
    void advance(int digest) {
        digests[(int) (next++ % HISTORY)] = digest;
        known = known << 1 | 1;
    }

    /** Going back forgets the payloads, since their numbers will be used again. */
    void moveTo(long number) {
        long distance = number - next;
        known = distance >= 0 && distance < HISTORY ? known << distance : 0;
        next = number;
    }

    int parked() {
        return parked.size();
    }

    long firstParked() {
        return parked.firstKey();
    }

    long lastParked() {
        return parked.lastKey();
    }

    void park(long number, int digest, long arrival) {
        if (parked.isEmpty()) {
            parked = new TreeMap<>();
        }
        parked.put(number, new Early(digest, arrival));
    }

    /** Removes the first parked record, and returns its digest. */
    int unpark() {
        return parked.pollFirstEntry().getValue().digest();
    }

    /** Whether {@link #lastArrivedBy} is exact without the rows of its records. */
    boolean knowsArrivals() {
        return parked.values().stream().allMatch(each -> each.arrival() != 0);
    }

    void arrived(long number, long time) {
        parked.computeIfPresent(number, (_, each) -> new Early(each.digest(), time));
    }

    /** Lets the wait begin with the oldest record that is still parked. */
    void updateSince() {
        long oldest = Long.MAX_VALUE;
        for (Early each : parked.values()) {
            oldest = Math.min(oldest, each.arrival());
        }
        if (!parked.isEmpty()) {
            since = Math.max(since, oldest);
        }
    }

    /** The highest number that has been parked since that time, or {@link #UNKNOWN}. */
    long lastArrivedBy(long time) {
        for (Map.Entry<Long, Early> each : parked.descendingMap().entrySet()) {
            if (Math.max(since, each.getValue().arrival()) <= time) {
                return each.getKey();
            }
        }
        return UNKNOWN;
    }

    /**
     * The count that a number of a wrapping counter stands for: up to half of the range ahead, and
     * otherwise behind. A number just after the parked ones continues them, even beyond that half.
     */
    long unwrap(long number, long modulus) {
        if (modulus == 0 || next == UNKNOWN) {
            return number;
        }
        long ahead = Math.floorMod(number - next, modulus);
        boolean continues =
                !parked.isEmpty() && next + ahead - lastParked() <= Math.max(1, modulus / 8);
        return ahead <= modulus / 2 || continues ? next + ahead : next + ahead - modulus;
    }

    /** Whether the first parked record waits for nothing. */
    boolean canRelease() {
        return !parked.isEmpty() && !stopped && firstParked() <= next;
    }

    /** The number after the consecutive ones that begin with the first parked. */
    long endOfRun() {
        long end = firstParked();
        for (Iterator<Long> numbers = parked.keySet().iterator();
                numbers.hasNext() && numbers.next() == end; ) {
            end++;
        }
        return end;
    }

    byte[] parkedKey(long number) {
        return GateRows.PARKED.key(name, Long.BYTES).putLong(number).array();
    }

    /** The rows of its parked records, from the first to that number. */
    Log.RowRange parkedUpTo(long last) {
        return new Log.RowRange(parkedKey(firstParked()), parkedKey(last + 1));
    }

    static long numberOf(Log.Row parked) {
        return ByteBuffer.wrap(parked.key()).getLong(parked.key().length - Long.BYTES);
    }

    /** The time that sorts it among the waiting; an unfinished release is due at once. */
    long indexTime() {
        return canRelease() ? 0 : since;
    }

    /** Its row among the waiting or the stopped; null if nothing is parked. */
    byte @Nullable [] indexKey() {
        return parked.isEmpty()
                ? null
                : (stopped ? GateRows.STOPPED : GateRows.WAITING)
                        .key(Long.BYTES + name.length())
                        .putLong(indexTime())
                        .put(name.getBytes(ISO_8859_1))
                        .array();
    }

    int heapBytes() {
        return HEAP_BYTES + name.length() + PARKED_HEAP_BYTES * parked.size();
    }

    private boolean waits() {
        return !parked.isEmpty() || gap != 0;
    }

    int encodedBytes() {
        return FIXED_BYTES
                + Integer.bitCount(known) * Integer.BYTES
                + (waits() ? WAIT_BYTES + PARKED_BYTES * parked.size() : 0);
    }

    ByteBuffer write(ByteBuffer out) {
        out.put((byte) ((waits() ? WAITS : 0) | (stopped ? STOPPED : 0)))
                .putLong(next)
                .putInt(known);
        for (int left = known; left != 0; left &= left - 1) {
            out.putInt(digests[slotOfNewest(left)]);
        }
        if (waits()) {
            out.putLong(since).putLong(gap).putInt(parked.size());
            parked.forEach((number, each) -> out.putLong(number).putInt(each.digest()));
        }
        return out;
    }

    /** Where {@link #digests} has the highest number among these bits of {@link #known}. */
    private int slotOfNewest(int bits) {
        return (int) (next - 1 - Integer.numberOfTrailingZeros(bits)) & (HISTORY - 1);
    }

    /** Replaces its state with what {@link #write} wrote. */
    Checkpoint read(ByteBuffer in) {
        int flags = in.get();
        boolean waits = (flags & WAITS) != 0;
        stopped = (flags & STOPPED) != 0;
        next = in.getLong();
        known = in.getInt();
        for (int left = known; left != 0; left &= left - 1) {
            digests[slotOfNewest(left)] = in.getInt();
        }
        since = waits ? in.getLong() : 0;
        gap = waits ? in.getLong() : 0;
        parked = NONE;
        for (int left = waits ? in.getInt() : 0; left > 0; left--) {
            park(in.getLong(), in.getInt(), 0);
        }
        indexed = indexKey();
        return this;
    }
}
