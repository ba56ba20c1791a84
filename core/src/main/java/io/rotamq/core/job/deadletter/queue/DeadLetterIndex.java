package io.rotamq.core.job.deadletter.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.OffsetSet;
import io.rotamq.core.stream.log.PurgedRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * By group, the offsets of a partition's dead letters that await a decision. It is stored as a
 * cursor whose position is the first offset that has not been scanned.
 */
public final class DeadLetterIndex {
    public static final String CURSOR = "dead-letters";

    /** Of the {@link DiscardedLetters}. */
    public static final String DISCARDED_CURSOR = "dead-letters-discarded";

    private static final byte VERSION = 1;

    private final Map<String, OffsetSet> groups = new TreeMap<>();
    private long scanned;

    /** A state in an unknown format is scanned again, which repeats letters and loses none. */
    public static DeadLetterIndex decode(Log.Cursor saved) {
        DeadLetterIndex index = new DeadLetterIndex();
        ByteBuffer in = ByteBuffer.wrap(saved.state());
        if (in.hasRemaining() && in.get() == VERSION) {
            index.scanned = saved.position();
            while (in.hasRemaining()) {
                byte[] name = new byte[in.getInt()];
                in.get(name);
                index.of(new String(name, UTF_8)).readFrom(in);
            }
        }
        return index;
    }

    public byte[] encode() {
        int size = 1;
        for (Map.Entry<String, OffsetSet> each : groups.entrySet()) {
            size +=
                    Integer.BYTES
                            + each.getKey().getBytes(UTF_8).length
                            + each.getValue().encodedSize();
        }
        ByteBuffer out = ByteBuffer.allocate(size).put(VERSION);
        groups.forEach((group, offsets) -> {
            byte[] name = group.getBytes(UTF_8);
            offsets.writeTo(out.putInt(name.length).put(name));
        });
        return out.array();
    }

    public long scanned() {
        return scanned;
    }

    public void scannedTo(long offset) {
        scanned = Math.max(scanned, offset);
    }

    /** The offset must not have been scanned before. */
    public void add(String group, long offset) {
        of(group).add(offset);
    }

    public boolean contains(String group, long offset) {
        OffsetSet offsets = groups.get(group);
        return offsets != null && offsets.ceiling(offset, -1) == offset;
    }

    /** The lowest offset of a group's letters at or after {@code from}; -1 if there is none. */
    long ceiling(String group, long from) {
        OffsetSet offsets = groups.get(group);
        return offsets == null ? -1 : offsets.ceiling(from, -1);
    }

    /** The highest at or before {@code to}; -1 if there is none. */
    long floor(String group, long to) {
        OffsetSet offsets = groups.get(group);
        return offsets == null ? -1 : offsets.floor(to, -1);
    }

    public void remove(String group, long offset) {
        OffsetSet offsets = groups.get(group);
        if (offsets != null) {
            offsets.remove(offset);
            if (offsets.size() == 0) {
                groups.remove(group);
            }
        }
    }

    /** Whether the letter of any group awaits a decision there, or has not been scanned. */
    boolean isUndecided(long offset) {
        return offset >= scanned
                || groups.values().stream().anyMatch(each -> each.contains(offset));
    }

    long firstUndecided() {
        return groups.values().stream()
                .mapToLong(each -> each.ceiling(0, scanned))
                .reduce(scanned, Math::min);
    }

    /** Removes the purged letters; the result is their number by group. */
    Map<String, Long> removeAll(PurgedRecords purged) {
        Map<String, Long> removed = new TreeMap<>();
        for (String group : List.copyOf(groups.keySet())) {
            long at = ceiling(group, purged.ceiling(0));
            for (; at >= 0; at = ceiling(group, purged.ceiling(at + 1))) {
                if (purged.contains(at)) {
                    remove(group, at);
                    removed.merge(group, 1L, Long::sum);
                }
            }
        }
        return removed;
    }

    public void removeBefore(String group, long end) {
        for (List<Long> first = offsets(group, 0, 1);
                !first.isEmpty() && first.getFirst() < end;
                first = offsets(group, 0, 1)) {
            remove(group, first.getFirst());
        }
    }

    /** The groups that have a letter before that offset. */
    public List<String> groupsBefore(long end) {
        return groups.keySet().stream()
                .filter(group -> offsets(group, 0, 1).stream().anyMatch(first -> first < end))
                .toList();
    }

    /** The lowest offsets of a group's letters at or after {@code from}. */
    public List<Long> offsets(String group, long from, int limit) {
        List<Long> found = new ArrayList<>();
        OffsetSet offsets = groups.get(group);
        long next = offsets == null ? -1 : offsets.ceiling(from, -1);
        while (offsets != null && next >= 0 && found.size() < limit) {
            found.add(next);
            next = offsets.ceiling(next + 1, -1);
        }
        return found;
    }

    /** Gives the letters of each former name to the present one. */
    void rename(Map<String, String> currentNames) {
        for (String former : List.copyOf(groups.keySet())) {
            String current = currentNames.get(former);
            OffsetSet offsets = current == null ? null : groups.remove(former);
            if (current != null && offsets != null) {
                for (long at = offsets.ceiling(0, -1); at >= 0; at = offsets.ceiling(at + 1, -1)) {
                    add(current, at);
                }
            }
        }
    }

    public Map<String, Long> counts() {
        Map<String, Long> counts = new TreeMap<>();
        groups.forEach((group, offsets) -> counts.put(group, offsets.size()));
        return counts;
    }

    private OffsetSet of(String group) {
        return groups.computeIfAbsent(group, _ -> new OffsetSet());
    }
}
