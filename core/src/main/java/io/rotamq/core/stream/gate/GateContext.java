package io.rotamq.core.stream.gate;

import io.rotamq.core.admin.trace.EventBuilder;
import io.rotamq.core.admin.trace.TraceEvent.Field;
import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Supplier;

/** What the gates of a stream share: the shard, the limits, and their counts, logs and traces. */
final class GateContext {
    static final EventType GAP_SKIPPED = EventType.warning("stream_gap_skipped");
    static final EventType KEY_STOPPED = EventType.warning("stream_key_stopped");
    static final EventType REJECTED = EventType.warning("stream_message_rejected");
    static final EventType STORAGE_FAILED = EventType.warning("stream_storage_failed");
    private static final EventType LIMIT_REACHED = EventType.warning("stream_limit_reached");

    final String stream;
    final EventLoop loop;
    final GateBudget budget;
    final IdQuery.Router router;
    final LogSubject subject;
    final Map<GateFigure, Long> counts = new EnumMap<>(GateFigure.class);

    GateContext(String stream, EventLoop loop, GateBudget budget, IdQuery.Router router) {
        this.router = router;
        this.stream = stream;
        this.loop = loop;
        this.budget = budget;
        this.subject = LogSubject.of("stream", stream);
    }

    long wallMillis() {
        return loop.clock().wallMillis();
    }

    void committed(GateBatch batch) {
        batch.counts.forEach((figure, count) -> counts.merge(figure, count, Long::sum));
        batch.reports.forEach(Runnable::run);
    }

    void log(GateBatch batch, EventType type, String detail) {
        batch.reports.add(() -> loop.meter().event(type, subject, detail));
    }

    /** A publisher that awaits an acknowledgement counts the drop when it is told. */
    void refused(GateBatch batch, StreamRecord record, String limit) {
        batch.count(GateFigure.REFUSED, 1);
        log(batch, LIMIT_REACHED, limit);
        trace(batch, record, "refused", () -> limit);
        if (record.qos() == 0) {
            batch.reports.add(
                    () -> loop.meter().dropWithoutLoss(DropReason.STREAM_LIMIT, 1, subject, limit));
        }
    }

    /** Records a decision in the traces of the record's topic or publisher. */
    void trace(GateBatch batch, StreamRecord record, String decision, Supplier<String> detail) {
        Tracer tracer = loop.meter().tracer();
        if (tracer.isOn() && tracer.watches(record.topic(), record.publisher())) {
            EventBuilder event =
                    tracer.event(Step.GATE)
                            .topic(record.topic())
                            .involving(record.publisher())
                            .with(Field.PUBLISHER, record.publisher())
                            .with(Field.STREAM, stream)
                            .with(Field.REASON, decision)
                            .with(Field.DETAIL, detail.get());
            batch.reports.add(event::record);
        }
    }
}
