package io.rotamq.server.stream;

import io.rotamq.api.BlockingCall;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.plaingroup.strategy.RoutingKeys;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * One bounded step of a search through a stream. It merges the partitions by time, and ends where
 * they ended when the search began. The continuation holds its whole state. Blocks; one thread.
 */
final class StreamSearch {
    private static final long WORK_NANOS = 2_000_000_000L;
    private static final long MAX_FOUND_BYTES = 4 << 20;

    /** Read ahead over all partitions. */
    private static final int BUFFERED_RECORDS = 2_048;

    /** Longer keys are stored as a digest. */
    private static final RoutingKeys KEYS = new RoutingKeys(RoutingKey.BY_CLIENT_ID);

    private final Streams streams;
    private final StreamDefinition stream;
    private final Query query;
    private final @Nullable String key;
    private final List<Range> ranges = new ArrayList<>();

    /** What a message must match; null for anything. {@code to} is exclusive. */
    record Query(
            @Nullable String key,
            @Nullable TopicFilter topic,
            @Nullable String publisher,
            Position from,
            Position to,
            boolean newestFirst) {}

    record Match(int partition, StreamRecord record) {}

    /**
     * The result of a step.
     *
     * @param remaining messages that are still to be scanned
     * @param next null at the end
     */
    record Found(List<Match> matches, long scanned, long remaining, @Nullable String next) {}

    /** The offsets of a partition that are still to be scanned. */
    private static final class Range {
        final int partition;
        final Deque<StreamRecord> buffer = new ArrayDeque<>();
        long next;
        long end;

        Range(int partition, long next, long end) {
            this.partition = partition;
            this.next = Math.min(next, end);
            this.end = end;
        }
    }

    StreamSearch(Streams streams, StreamDefinition stream, Query query) {
        this.streams = streams;
        this.stream = stream;
        this.query = query;
        this.key = query.key() == null ? null : storedKey(query.key());
    }

    static String storedKey(String key) {
        Publish empty =
                new Publish(
                        TopicName.of("key"),
                        new byte[0],
                        0,
                        false,
                        false,
                        0,
                        -1,
                        Publish.NO_PROPERTIES);
        return KEYS.keyOf(new Message(empty, new Publisher(key), 0, 0));
    }

    /** Continues from an earlier step's {@code next}, or begins if that is null. */
    Found run(@Nullable String cursor, int limit, int maxScanned) throws StreamException {
        if (cursor == null) {
            begin();
        } else {
            resume(cursor);
        }
        Comparator<Range> byTime =
                Comparator.<Range>comparingLong(each -> each.buffer.element().time())
                        .thenComparingInt(each -> each.partition);
        PriorityQueue<Range> queue =
                new PriorityQueue<>(query.newestFirst() ? byTime.reversed() : byTime);
        fill(ranges, queue);
        List<Match> matches = new ArrayList<>();
        long begun = System.nanoTime();
        long scanned = 0;
        long bytes = 0;
        while (!queue.isEmpty()) {
            Range range = queue.remove();
            StreamRecord record = range.buffer.remove();
            if (query.newestFirst()) {
                range.end = record.offset();
            } else {
                range.next = record.offset() + 1;
            }
            if (matches(record)) {
                matches.add(new Match(range.partition, record));
                bytes += record.size();
            }
            if (++scanned == maxScanned || matches.size() == limit || bytes >= MAX_FOUND_BYTES) {
                break;
            }
            if (!range.buffer.isEmpty()) {
                queue.add(range);
            } else if (System.nanoTime() - begun < WORK_NANOS) {
                fill(List.of(range), queue);
            } else {
                break;
            }
        }
        long remaining = ranges.stream().mapToLong(each -> each.end - each.next).sum();
        return new Found(matches, scanned, remaining, remaining == 0 ? null : cursor());
    }

    private boolean matches(StreamRecord record) {
        return (key == null || key.equals(record.key()))
                && (query.publisher() == null || query.publisher().equals(record.publisher()))
                && (query.topic() == null || query.topic().matches(record.topic()));
    }

    private void begin() throws StreamException {
        List<Integer> partitions =
                key == null
                        ? stream.indexes()
                        : List.of(Stream.partitionOf(key, stream.partitions()));
        Map<Integer, Long> ends = new HashMap<>();
        BlockingCall.<StreamStatus>of(then -> streams.status(stream.name(), then))
                .partitions()
                .forEach(each -> ends.put(each.partition(), each.end()));
        List<Integer> missing =
                partitions.stream().filter(each -> !ends.containsKey(each)).toList();
        if (!missing.isEmpty()) {
            throw StreamException.unavailable(
                    "partitions " + missing + " have no reachable leader");
        }
        List<BlockingCall<List<StreamRecord>>> firsts =
                partitions.stream().map(each -> read(each, query.from(), 1)).toList();
        List<BlockingCall<List<StreamRecord>>> lasts =
                partitions.stream().map(each -> read(each, query.to(), 1)).toList();
        for (int i = 0; i < partitions.size(); i++) {
            long end = Objects.requireNonNull(ends.get(partitions.get(i)));
            ranges.add(
                    new Range(
                            partitions.get(i),
                            offset(firsts.get(i), end),
                            offset(lasts.get(i), end)));
        }
    }

    private static long offset(BlockingCall<List<StreamRecord>> first, long end)
            throws StreamException {
        return first.await().stream().mapToLong(StreamRecord::offset).reduce(end, Math::min);
    }

    /** Reads the next records of these ranges at once, and queues those that have any. */
    private void fill(List<Range> empty, PriorityQueue<Range> queue) throws StreamException {
        List<Range> open = empty.stream().filter(each -> each.next < each.end).toList();
        int page = BUFFERED_RECORDS / Math.max(1, ranges.size());
        List<BlockingCall<List<StreamRecord>>> reads =
                open.stream().map(each -> readPage(each, page)).toList();
        for (int i = 0; i < open.size(); i++) {
            Range range = open.get(i);
            List<StreamRecord> records = within(range, reads.get(i));
            range.buffer.addAll(
                    query.newestFirst() ? newest(range, records, page).reversed() : records);
            if (range.buffer.isEmpty()) {
                range.next = range.end;
            } else {
                queue.add(range);
            }
        }
    }

    /**
     * Reads on until it has the last records of the range. A read is bounded in bytes too, so it
     * may have ended before those, and the range may end with purged ones.
     */
    private List<StreamRecord> newest(Range range, List<StreamRecord> first, int page)
            throws StreamException {
        List<StreamRecord> records = first;
        long asked = Math.min(page, range.end - range.next);
        while (asked > 0 && (records.isEmpty() || records.getLast().offset() + 1 < range.end)) {
            if (records.isEmpty()) {
                range.end -= asked;
                asked = Math.min(page, range.end - range.next);
            } else {
                asked = Math.min(records.size(), range.end - records.getLast().offset() - 1);
            }
            records = asked == 0 ? List.of() : within(range, readPage(range, asked));
        }
        return records;
    }

    private BlockingCall<List<StreamRecord>> readPage(Range range, long page) {
        int count = (int) Math.min(page, range.end - range.next);
        long from = query.newestFirst() ? range.end - count : range.next;
        return read(range.partition, new Position.Offset(from), count);
    }

    /** Retention may have removed some, or all. */
    private static List<StreamRecord> within(Range range, BlockingCall<List<StreamRecord>> read)
            throws StreamException {
        return read.await().stream().filter(each -> each.offset() < range.end).toList();
    }

    private BlockingCall<List<StreamRecord>> read(int partition, Position from, int max) {
        return BlockingCall.start(then -> streams.read(stream.name(), partition, from, max, then));
    }

    private String cursor() {
        Encoder out = new Encoder().number(stream.id());
        out.list(
                ranges.stream().filter(each -> each.next < each.end).toList(),
                each -> out.number(each.partition).number(each.next).number(each.end - each.next));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toBytes());
    }

    private void resume(String cursor) throws StreamException {
        try {
            Decoder in = new Decoder(Base64.getUrlDecoder().decode(cursor));
            if (in.number() == stream.id()) {
                ranges.addAll(in.list(() -> range(in)));
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        if (ranges.isEmpty() || ranges.size() > stream.partitions()) {
            throw StreamException.invalid(
                    "cursor: is not the next-cursor of a search in this stream");
        }
    }

    private Range range(Decoder in) {
        int partition = in.integer();
        long next = in.number();
        long end = next + in.number();
        if (partition >= stream.partitions() || next < 0 || end < next) {
            throw new IllegalArgumentException("not a range of the stream");
        }
        return new Range(partition, next, end);
    }
}
