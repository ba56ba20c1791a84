package io.rotamq.core.job.failure;

import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Log.RowChange;
import io.rotamq.core.port.Log.RowRange;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one partition whose latest job was given up, until their next job has finished. Each
 * is a row, and an entry on the heap so that a delivery needs no read. Keys are known by their
 * hash, since they can be long. Owned by the stream's shard.
 */
public final class GivenUpKeys {
    /** Of a group, spread over its partitions: some 30 MB of heap. */
    private static final int MAX_KEYS = 250_000;

    private static final int SHRINK_DIVISOR = 16;
    private static final long NONE = -1;

    private final long groupId;
    private final int limit;
    private final RowWriter writer;
    private final Runnable forgot;

    /** Oldest first. */
    private final LinkedHashMap<Long, Mark> marks = new LinkedHashMap<>();

    /** The hash of each key whose next job has been sent, by that job's offset. */
    private final Map<Long, Long> successors = new HashMap<>();

    /** The hashes whose rows go once the cursor has been saved. */
    private final List<Long> ended = new ArrayList<>(0);

    /**
     * A job that was given up.
     *
     * @param successor the offset of its key's next job, once that has been sent
     */
    private record Mark(JobId id, long offset, long successor) {}

    GivenUpKeys(long groupId, int partitions, RowWriter writer, Runnable forgot) {
        this.groupId = groupId;
        this.limit = MAX_KEYS / partitions;
        this.writer = writer;
        this.forgot = forgot;
    }

    static RowRange rowsOf(long groupId) {
        return RowRange.withPrefix(RowTable.GIVEN_UP_KEY.key(Long.BYTES).putLong(groupId).array());
    }

    void load(LongPredicate isFinished, Callback<Boolean> then) {
        List<Map.Entry<Long, Mark>> found = new ArrayList<>();
        writer.scan(
                rowsOf(groupId),
                row -> found.add(decode(row)),
                then.after(_ -> {
                    found.sort(Comparator.comparingLong(each -> each.getValue().offset()));
                    for (Map.Entry<Long, Mark> each : found) {
                        long successor = each.getValue().successor();
                        if (successor != NONE && isFinished.test(successor)) {
                            ended.add(each.getKey());
                        } else {
                            remember(each.getKey(), each.getValue());
                        }
                    }
                    then.done(true);
                }));
    }

    boolean isEmpty() {
        return marks.isEmpty() && ended.isEmpty();
    }

    /** Notes that the record has become a dead letter, and answers once that is committed. */
    public void add(StreamRecord record, JobId id, Callback<Boolean> then) {
        store(Rendezvous.hash(record.key()), new Mark(id, record.offset(), NONE));
        forgetOldest(marks.size() - limit);
        writer.commit(then);
    }

    public int size() {
        return marks.size();
    }

    /** Makes room for the keys of other partitions and groups. */
    void shrink() {
        forgetOldest(Math.ceilDiv(marks.size(), SHRINK_DIVISOR));
    }

    private void forgetOldest(int keys) {
        for (int i = 0; i < keys; i++) {
            long oldest = marks.firstEntry().getKey();
            forget(oldest);
            ended.add(oldest);
        }
        if (keys > 0) {
            forgot.run();
        }
    }

    /** For a record that is being sent: the id of its key's previous job, if that was given up. */
    public @Nullable JobId previous(StreamRecord record) {
        if (marks.isEmpty()) {
            return null;
        }
        long hash = Rendezvous.hash(record.key());
        long offset = record.offset();
        Mark mark = marks.get(hash);
        if (mark == null
                || offset <= mark.offset()
                || (mark.successor() != NONE && offset > mark.successor())) {
            return null;
        }
        if (offset != mark.successor()) {
            store(hash, new Mark(mark.id(), mark.offset(), offset));
        }
        RedrivenJob redriven = RedrivenJob.of(record);
        return redriven != null && redriven.id().equals(mark.id()) ? null : mark.id();
    }

    void finished(long offset) {
        Long hash = successors.isEmpty() ? null : successors.get(offset);
        if (hash != null) {
            forget(hash);
            ended.add(hash);
        }
    }

    void removeEnded() {
        for (long hash : ended) {
            if (!marks.containsKey(hash)) {
                writer.add(new RowChange.Delete(key(hash)));
            }
        }
        ended.clear();
    }

    private void store(long hash, Mark mark) {
        remember(hash, mark);
        ByteBuffer value = ByteBuffer.allocate(4 * Long.BYTES + Integer.BYTES);
        value.putLong(mark.id().stream()).putInt(mark.id().partition()).putLong(mark.id().offset());
        value.putLong(mark.offset()).putLong(mark.successor());
        writer.add(new Log.Row(key(hash), value.array()));
    }

    private static Map.Entry<Long, Mark> decode(Log.Row row) {
        ByteBuffer in = ByteBuffer.wrap(row.value());
        return Map.entry(
                ByteBuffer.wrap(row.key()).getLong(1 + Long.BYTES),
                new Mark(
                        new JobId(in.getLong(), in.getInt(), in.getLong()),
                        in.getLong(),
                        in.getLong()));
    }

    private void remember(long hash, Mark mark) {
        forget(hash);
        marks.put(hash, mark);
        if (mark.successor() != NONE) {
            successors.put(mark.successor(), hash);
        }
    }

    private void forget(long hash) {
        Mark old = marks.remove(hash);
        if (old != null) {
            successors.remove(old.successor());
        }
    }

    private byte[] key(long hash) {
        return RowTable.GIVEN_UP_KEY.key(2 * Long.BYTES).putLong(groupId).putLong(hash).array();
    }
}
