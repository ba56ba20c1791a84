package io.rotamq.core.stream.delay;

import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.AppendFilter;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The stored queue under one leader. Its callers take turns, so that each change starts from the
 * committed totals, and no scan returns a row whose deletion has been answered. Owned by the
 * stream's shard.
 */
final class DelayedRows {
    static final int PAGE_ROWS = 512;
    private static final int PAGE_BYTES = 1 << 20;
    private static final long MAX_DRIFT_MILLIS = 100;
    private static final EventType FULL = EventType.warning("delayed_full");

    private final Partition partition;
    private final EventLoop loop;
    private final QueueClock clock;
    private final long inheritedTime;
    private QueueState state;

    /**
     * Part of a range.
     *
     * @param next where the rest begins; null if there is none
     */
    record Page(List<DelayedMessage> messages, @Nullable DelayedId next) {}

    private DelayedRows(Partition partition, EventLoop loop, QueueState stored, QueueClock clock) {
        this.partition = partition;
        this.loop = loop;
        this.clock = clock;
        this.inheritedTime = stored.time();
        this.state = stored.nextTerm();
    }

    /**
     * Commits a new term, so that no reading of an earlier leader's clock passes for this one's.
     */
    static void open(
            Partition partition,
            EventLoop loop,
            QueueClock.@Nullable Reading seen,
            Callback<DelayedRows> then) {
        Callback<List<Log.Row>> begin =
                then.after(found -> {
                    QueueState stored = QueueState.of(found);
                    if (stored == null) {
                        then.failed(
                                StreamException.unavailable(
                                        "a newer release has stored the delayed messages"));
                        return;
                    }
                    QueueClock clock = new QueueClock(loop.clock(), stored, seen);
                    DelayedRows rows = new DelayedRows(partition, loop, stored, clock);
                    rows.commitTime(then.after(_ -> then.done(rows)));
                });
        partition.log().getRows(List.of(QueueState.key()), begin);
    }

    boolean isClosed() {
        return partition.isClosed();
    }

    QueueClock clock() {
        return clock;
    }

    QueueState state() {
        return state;
    }

    /** The time of the previous leader's last commit. */
    long inheritedTime() {
        return inheritedTime;
    }

    void commitTime(Callback<Long> then) {
        remove(List.of(), then);
    }

    /** Whether the wall clock has jumped since the last commit, which a restart would misread. */
    boolean hasDrifted() {
        return Math.abs(clock.wallMillisAt(state.time()) - state.wallMillis()) > MAX_DRIFT_MILLIS;
    }

    /**
     * Commits the appends as one, with their records as rows. The result has, for each, the records
     * that the limits refused.
     */
    void add(List<Log.Append> appends, DelayLimits limits, Callback<List<BitSet>> then) {
        Addition addition = new Addition(limits);
        List<BitSet> refused = appends.stream().map(addition::include).toList();
        QueueState next = state.changed(clock, addition.messages.size(), addition.bytes);
        addition.changes.add(next.row());
        partition.commit(
                new Log.Append(List.of(), addition.cursors, addition.changes),
                then.after(_ -> {
                    state = next;
                    report(addition.messages);
                    then.done(refused);
                }));
    }

    /** The parts of one commit. */
    private final class Addition {
        final Map<String, Log.Cursor> cursors = new HashMap<>();
        final List<Log.RowChange> changes = new ArrayList<>();
        final List<DelayedMessage> messages = new ArrayList<>();
        long bytes;

        private final DelayLimits limits;
        private final long wallMillis = loop.clock().wallMillis();

        /** Rounded up, since the clock shows whole milliseconds. */
        private final long now = clock.now() + 1;

        Addition(DelayLimits limits) {
            this.limits = limits;
        }

        BitSet include(Log.Append append) {
            BitSet refused = new BitSet(0);
            for (int i = 0; i < append.records().size(); i++) {
                refused.set(i, !include(append.records().get(i)));
            }
            if (!refused.isEmpty()) {
                loop.meter()
                        .event(
                                FULL,
                                LogSubject.NODE,
                                "delayed.max-messages or delayed.max-bytes is reached");
            }
            append.cursors()
                    .forEach((name, cursor) ->
                            cursors.put(name, AppendFilter.withRefused(cursor, refused)));
            return refused;
        }

        private boolean include(byte[] encoded) {
            if (!limits.allow(
                    state.messages() + messages.size() + 1,
                    state.bytes() + bytes + encoded.length)) {
                return false;
            }
            StreamRecord.stamp(encoded, wallMillis, 0);
            StreamRecord record = new StreamRecord(0, encoded);
            DelayedTopic topic = Objects.requireNonNull(DelayedTopic.parse(record.topic()));
            DelayedId id =
                    new DelayedId(
                            now + 1_000L * topic.seconds(), state.sequence() + messages.size());
            messages.add(new DelayedMessage(id, topic, record));
            changes.add(new Log.Row(id.key(), encoded));
            bytes += encoded.length;
            return true;
        }
    }

    private void report(List<DelayedMessage> added) {
        loop.meter().add(Counter.DELAYED_STORED, added.size());
        Tracer tracer = loop.meter().tracer();
        for (int i = 0; i < added.size() && tracer.isOn(); i++) {
            DelayedMessage message = added.get(i);
            message.trace(tracer, Step.DELAY, "due in " + message.topic().seconds() + " s");
        }
    }

    /** Deletes messages that are stored. */
    void remove(List<DelayedMessage> messages, Callback<Long> then) {
        long bytes = messages.stream().mapToLong(each -> each.record().size()).sum();
        QueueState next = state.changed(clock, -messages.size(), -bytes);
        List<Log.RowChange> changes = new ArrayList<>();
        messages.forEach(each -> changes.add(new Log.RowChange.Delete(each.id().key())));
        changes.add(next.row());
        partition.commit(
                new Log.Append(List.of(), Map.of(), changes, true),
                then.after(end -> {
                    state = next;
                    then.done(end);
                }));
    }

    void get(DelayedId id, Callback<List<DelayedMessage>> then) {
        partition.log().getRows(List.of(id.key()), then.after(rows -> then.done(readable(rows))));
    }

    /** Reads the first messages before {@code to}, or without a bound. */
    void scan(DelayedId from, @Nullable DelayedId to, Callback<Page> then) {
        byte[] end = to == null ? RowTable.DELAYED.all().to() : to.key();
        partition
                .log()
                .scanRows(
                        new Log.RowRange(from.key(), end),
                        PAGE_ROWS,
                        PAGE_BYTES,
                        then.after(rows -> then.done(page(rows))));
    }

    private static Page page(List<Log.Row> rows) {
        long bytes = rows.stream().mapToLong(row -> row.key().length + row.value().length).sum();
        boolean full = rows.size() == PAGE_ROWS || bytes >= PAGE_BYTES;
        return new Page(readable(rows), full ? DelayedId.of(rows.getLast().key()).next() : null);
    }

    /** Others stay for the release that stored them. */
    private static List<DelayedMessage> readable(List<Log.Row> rows) {
        return rows.stream().map(DelayedMessage::of).filter(Objects::nonNull).toList();
    }
}
