package io.rotamq.core.job.deadletter.queue;

import io.rotamq.core.job.deadletter.queue.DeadLetterRequest.Action;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One search of a group's dead letters in a partition. It ends after a short time with the offset
 * to go on from, so that other requests get their turn. Owned by the stream's shard.
 */
final class DeadLetterScan {
    private static final long WORK_MILLIS = 200;
    private static final int MAX_SPAN = 512;
    private static final int SPAN_BYTES = 128 << 10;
    private static final long MAX_LISTED_BYTES = 1 << 20;
    private static final int MAX_CAUSES = 256;

    private final String stream;
    private final Partition partition;
    private final DeadLetterIndex index;
    private final DiscardedLetters discarded;
    private final DeadLetterRequest request;
    private final EventLoop loop;
    private final Map<String, String> currentNames;
    private final long deadline;
    private final List<StreamRecord> listed = new ArrayList<>();
    private final List<Long> offsets = new ArrayList<>();
    private final Map<String, DeadLetterCause> causes = new LinkedHashMap<>();
    private long listedBytes;

    /** How many records a step backwards covers; it follows their size. */
    private int span = 16;

    DeadLetterScan(
            String stream,
            Partition partition,
            DeadLetterIndex index,
            DiscardedLetters discarded,
            DeadLetterRequest request,
            EventLoop loop,
            Map<String, String> currentNames) {
        this.currentNames = currentNames;
        this.discarded = discarded;
        this.stream = stream;
        this.partition = partition;
        this.index = index;
        this.request = request;
        this.loop = loop;
        this.deadline = loop.now() + WORK_MILLIS;
    }

    /** The result is the offset to go on from, or -1. */
    void start(Callback<Long> then) {
        if (request.action() == Action.NEWEST || request.action() == Action.FIND) {
            backwards(request.from(), then);
        } else {
            forwards(request.from(), then);
        }
    }

    List<StreamRecord> listed() {
        return listed;
    }

    Findings findings(long next, Findings.Decision decision) {
        return new Findings(next, offsets, List.copyOf(causes.values()), decision);
    }

    private boolean isFull() {
        return listed.size() + offsets.size() >= request.limit()
                || listedBytes >= MAX_LISTED_BYTES
                || causes.size() >= MAX_CAUSES;
    }

    private void forwards(long from, Callback<Long> then) {
        long first = index.ceiling(request.group(), Math.max(from, partition.start()));
        if (first < 0 || isFull() || loop.now() > deadline) {
            then.done(first);
            return;
        }
        partition.read(
                first, MAX_SPAN, then.after(records -> forwards(take(records, first), then)));
    }

    /** Returns the first offset that it has not looked at. */
    private long take(List<StreamRecord> records, long first) {
        for (StreamRecord record : records) {
            if (isFull()) {
                return record.offset();
            }
            StoredDeadLetter letter = matching(record);
            if (letter == null) {
                continue;
            }
            switch (request.action()) {
                case CAUSES -> count(letter);
                case SELECT -> offsets.add(record.offset());
                default -> list(record);
            }
        }
        return (records.isEmpty() ? first : records.getLast().offset()) + 1;
    }

    private void count(StoredDeadLetter letter) {
        String cause = DeadLetterCause.of(letter.error());
        long time = letter.record().time();
        causes.merge(
                cause,
                new DeadLetterCause(cause, letter.error(), 1, time, time),
                DeadLetterCause::plus);
    }

    private void list(StreamRecord record) {
        listed.add(record);
        listedBytes += record.size();
    }

    /** Looks at the offsets up to {@code from}, the highest first. */
    private void backwards(long from, Callback<Long> then) {
        long last =
                request.action() == Action.FIND
                        ? Math.min(from, index.scanned() - 1)
                        : index.floor(request.group(), from);
        if (last < partition.start()) {
            then.done(-1L);
        } else if (isFull() || loop.now() > deadline) {
            then.done(last);
        } else {
            Window window = new Window(Math.max(partition.start(), last - span + 1), last);
            window.read(window.first, then.after(_ -> backwards(window.finish(), then)));
        }
    }

    /** A range of offsets. The log can only be read forwards, so it keeps the latest matches. */
    private final class Window {
        private final Deque<StreamRecord> matches = new ArrayDeque<>();
        private final long last;
        private long first;
        private long bytes;

        Window(long first, long last) {
            this.first = first;
            this.last = last;
        }

        void read(long from, Callback<Boolean> then) {
            partition.read(
                    from,
                    (int) (last - from + 1),
                    then.after(records -> {
                        records.stream().filter(each -> each.offset() <= last).forEach(this::add);
                        if (records.isEmpty() || records.getLast().offset() >= last) {
                            then.done(true);
                        } else {
                            read(records.getLast().offset() + 1, then);
                        }
                    }));
        }

        private void add(StreamRecord record) {
            span = Math.clamp(SPAN_BYTES / record.size(), 1, MAX_SPAN);
            if (matching(record) == null) {
                return;
            }
            matches.add(record);
            bytes += record.size();
            while (matches.size() > 1
                    && (listed.size() + matches.size() > request.limit()
                            || bytes > MAX_LISTED_BYTES)) {
                StreamRecord oldest = matches.remove();
                bytes -= oldest.size();
                first = oldest.offset() + 1;
            }
        }

        /** Returns the highest offset that is left to look at. */
        long finish() {
            matches.reversed().forEach(DeadLetterScan.this::list);
            return first - 1;
        }
    }

    /** A discarded letter is purged too, but still shows that its job is not done. */
    private boolean tellsFate(long offset) {
        return !partition.purged().contains(offset) || discarded.contains(offset);
    }

    private @Nullable StoredDeadLetter matching(StreamRecord record) {
        boolean candidate =
                request.action() == Action.FIND
                        ? !record.hasBorrowedName() && tellsFate(record.offset())
                        : index.contains(request.group(), record.offset());
        StoredDeadLetter letter = candidate ? StoredDeadLetter.of(record) : null;
        return letter != null
                        && currentNames
                                .getOrDefault(letter.group(), letter.group())
                                .equals(request.group())
                        && request.filter()
                                .matches(
                                        letter,
                                        StoredDeadLetter.id(
                                                stream, partition.index(), record.offset()))
                ? letter
                : null;
    }
}
