package io.rotamq.core.stream.log;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.PublishAttempt.Tag;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One append on its way through a {@link RepeatFilter}. Owned by the stream's shard. */
final class ReceiptBatch {
    /**
     * Stands in for the producer's cursors, and is never stored. The next filter commits it with
     * the records and adds its refusals, so it shows where the receipts belong, and who gets none.
     */
    private static final String PLACEHOLDER = "receipts";

    /**
     * By the indexes of the published records; known once it is {@linkplain #complete complete}.
     */
    final BitSet refused = new BitSet(0);

    private final Log.Append published;
    private final List<@Nullable Tag> tags = new ArrayList<>();
    private final Map<Long, ClientReceipts> clients = new TreeMap<>();
    private final List<Log.RowChange> expired = new ArrayList<>();

    private final BitSet repeats = new BitSet(0);

    ReceiptBatch(Log.Append published) {
        this.published = published;
        for (byte[] record : published.records()) {
            Tag tag = PublishAttempt.isTagged(record) ? PublishAttempt.readTag(record) : null;
            tags.add(tag);
            if (tag != null && !clients.containsKey(tag.attempt().client())) {
                clients.put(tag.attempt().client(), new ClientReceipts());
            }
        }
    }

    List<byte[]> rowKeys() {
        return clients.keySet().stream().map(ClientReceipts::key).toList();
    }

    void expire(Log.Row row) {
        expired.add(new Log.RowChange.Delete(row.key()));
    }

    /** What the next filter gets, given the rows of {@link #rowKeys}. */
    Log.Append withoutRepeats(List<Log.Row> rows) {
        rows.forEach(row -> receiptsOf(ClientReceipts.clientOf(row)).load(row));
        List<byte[]> records = new ArrayList<>();
        for (int i = 0; i < tags.size(); i++) {
            Tag tag = tags.get(i);
            if (tag == null || !receiptsOf(tag.attempt().client()).isRepeat(tag)) {
                records.add(PublishAttempt.withoutTag(published.records().get(i)));
            } else {
                repeats.set(i);
            }
        }
        return new Log.Append(
                records, Map.of(PLACEHOLDER, new Log.Cursor(0, new long[0])), List.of());
    }

    /** Adds the receipts and the producer's cursors, if the commit is that of this batch. */
    Log.Append complete(Log.Append commit, long wallMillis) {
        Log.Cursor placeholder = commit.cursors().get(PLACEHOLDER);
        if (placeholder == null) {
            return commit;
        }
        int[] passed = IntStream.range(0, tags.size()).filter(i -> !repeats.get(i)).toArray();
        for (long index : placeholder.acknowledged()) {
            refused.set(passed[(int) index]);
        }
        for (int i = 0; i < tags.size(); i++) {
            Tag tag = tags.get(i);
            if (tag != null && !refused.get(i)) {
                receiptsOf(tag.attempt().client()).add(tag, repeats.get(i));
            }
        }
        List<Log.RowChange> rows = new ArrayList<>(commit.rows());
        rows.addAll(expired);
        clients.forEach((client, receipts) -> rows.add(receipts.toRow(client, wallMillis)));
        Map<String, Log.Cursor> cursors = new HashMap<>(published.cursors());
        cursors.replaceAll((_, cursor) -> AppendFilter.withRefused(cursor, refused));
        return new Log.Append(commit.records(), cursors, rows, commit.essential());
    }

    private ClientReceipts receiptsOf(long client) {
        return Objects.requireNonNull(clients.get(client));
    }
}
