package io.rotamq.core.stream.gate;

import io.rotamq.core.job.retry.DeadLetterSink;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Log;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GateOptions.Reason;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a partition's rejected messages, at least once. Each is a row from the append that
 * rejected it until that publish is committed, so publishers do not wait for another stream.
 */
final class Rejections {
    private static final int MAX_ROWS = 256;
    private static final long RETRY_MILLIS = 1_000;

    private final GateContext context;
    private final PartitionGate gate;
    private final Supplier<DeadLetterSink> sink;
    private boolean busy;
    private long notBefore = Long.MIN_VALUE;

    Rejections(GateContext context, PartitionGate gate, Supplier<DeadLetterSink> sink) {
        this.context = context;
        this.gate = gate;
        this.sink = sink;
    }

    /** The reason is stored by position. */
    @SuppressWarnings("EnumOrdinal")
    static void add(GateBatch batch, Totals totals, Reason reason, byte[] record) {
        byte[] key =
                GateRows.REJECTED
                        .key(Long.BYTES + 1)
                        .putLong(totals.nextRejection())
                        .put((byte) reason.ordinal())
                        .array();
        batch.change(new Log.Row(key, record));
        totals.add(GateFigure.PENDING_REJECTIONS, 1);
        totals.add(GateFigure.PARKED_BYTES, record.length);
    }

    /** Starts on the oldest rows, unless some are on their way. */
    void poll(Totals totals, @Nullable Sequence options) {
        if (busy
                || totals.get(GateFigure.PENDING_REJECTIONS) == 0
                || context.loop.now() < notBefore) {
            return;
        }
        busy = true;
        Callback<Boolean> ended = Callback.of(this::ended, _ -> ended(false));
        gate.<List<Log.Row>>submit(
                (state, _, then) ->
                        state.log.scanRows(
                                GateRows.REJECTED.all(), MAX_ROWS, GateRows.PAGE_BYTES, then),
                ended.after(rows -> publishAll(rows, options, ended)));
    }

    private void publishAll(
            List<Log.Row> rows, @Nullable Sequence options, Callback<Boolean> then) {
        Callback.<Log.Row, Optional<Log.Row>>all(
                rows,
                (row, done) -> publish(row, options, done),
                then.after(published ->
                        gate.submit(
                                (state, batch, done) -> {
                                    published.forEach(each ->
                                            each.ifPresent(
                                                    row -> remove(row, state.totals, batch)));
                                    done.done(
                                            !rows.isEmpty()
                                                    && !published.contains(Optional.empty()));
                                },
                                then)));
    }

    /** The result is the row if it is no longer needed. */
    private void publish(
            Log.Row row, @Nullable Sequence options, Callback<Optional<Log.Row>> then) {
        StreamRecord record = new StreamRecord(0, row.value());
        Reason reason = List.of(Reason.values()).get(row.key()[row.key().length - 1]);
        boolean current = options != null && (reason != Reason.GAP || options.hasReasonLevel());
        TopicName topic =
                options != null && current ? options.rejectedTopic(reason) : record.topic();
        sink.get()
                .route(
                        GateRecords.publish(topic, record.payload(), record.properties()),
                        GateOptions.REJECTING_CLIENT,
                        outcome -> {
                            // The option was removed, and then the stream of its rejections.
                            boolean unwanted =
                                    outcome == DeadLetterSink.Outcome.UNMATCHED && !current;
                            if (unwanted) {
                                context.loop
                                        .meter()
                                        .drop(DropReason.PURGED, 1, context.subject, topic);
                            }
                            then.done(
                                    unwanted || outcome == DeadLetterSink.Outcome.PUBLISHED
                                            ? Optional.of(row)
                                            : Optional.empty());
                        });
    }

    private static void remove(Log.Row row, Totals totals, GateBatch batch) {
        batch.change(new Log.RowChange.Delete(row.key()));
        totals.add(GateFigure.PENDING_REJECTIONS, -1);
        totals.add(GateFigure.PARKED_BYTES, -row.value().length);
    }

    private void ended(boolean complete) {
        busy = false;
        if (!complete) {
            notBefore = context.loop.now() + RETRY_MILLIS;
        }
    }
}
