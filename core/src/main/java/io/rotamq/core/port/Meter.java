package io.rotamq.core.port;

import io.rotamq.core.admin.latency.LatencyRecorder;
import io.rotamq.core.admin.trace.EventBuilder;
import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.admin.trace.TracedMessage;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The counters of one shard. Written only by the shard's loop, without atomic updates; other
 * threads may read slightly stale values. Drops and refusals also go to the {@link EventLog}, so
 * none can be counted without being logged; drops also go to the {@link Tracer}.
 */
@SuppressWarnings("EnumOrdinal") // indexes of arrays that live as long as the process
public final class Meter {
    private static final List<ReasonCode> CODES = List.of(ReasonCode.values());
    private static final List<EventType> DROP_EVENTS =
            Arrays.stream(DropReason.values()).map(Meter::dropEvent).toList();
    private static final List<EventType> REFUSAL_EVENTS =
            Arrays.stream(Operation.values())
                    .flatMap(operation -> CODES.stream().map(code -> refusalEvent(operation, code)))
                    .toList();

    private final AtomicLongArray counters = new AtomicLongArray(Counter.values().length);
    private final AtomicLongArray dispatched = new AtomicLongArray(StrategyName.values().length);
    private final AtomicLongArray drops = new AtomicLongArray(DropReason.values().length);
    private final AtomicLongArray refusals = new AtomicLongArray(REFUSAL_EVENTS.size());
    private final EventLog events;
    private final Tracer tracer;
    private final LatencyRecorder latencies = new LatencyRecorder();
    private @Nullable ClientObserver clients;
    private LossObserver losses = (_, _, _) -> {};
    private Consumer<Runnable> afterCommit = Runnable::run;

    /** Told of dropped messages that were acknowledged to their publishers, on the shard. */
    @FunctionalInterface
    public interface LossObserver {
        void dropped(DropReason reason, long messages, LogSubject subject);
    }

    /** Told of what concerns single clients, on the shard. */
    public interface ClientObserver {
        void dropped(String clientId, DropReason reason);

        void refused(
                Operation operation, EventType event, Identity client, @Nullable Object detail);
    }

    /** A meter that logs nothing. */
    public Meter() {
        this(EventLog.NONE);
    }

    public Meter(EventLog events) {
        this(events, new Tracer(() -> 0, () -> 0));
    }

    public Meter(EventLog events, Tracer tracer) {
        this.events = events;
        this.tracer = tracer;
    }

    public Tracer tracer() {
        return tracer;
    }

    public LatencyRecorder latencies() {
        return latencies;
    }

    public void count(Counter counter) {
        add(counter, 1);
    }

    public void add(Counter counter, long n) {
        int i = counter.ordinal();
        counters.setOpaque(i, counters.getPlain(i) + n);
    }

    /** A worker was chosen by this strategy. */
    public void dispatched(StrategyName strategy) {
        int i = strategy.ordinal();
        dispatched.setOpaque(i, dispatched.getPlain(i) + 1);
    }

    public void drop(DropReason reason, LogSubject subject) {
        drop(reason, 1, subject, null);
    }

    /**
     * Counts and logs {@code n} discarded messages.
     *
     * @param detail the {@code TopicName} of the message, or an explanation
     */
    public void drop(DropReason reason, long n, LogSubject subject, @Nullable Object detail) {
        if (n > 0) {
            losses.dropped(reason, n, subject);
            dropWithoutLoss(reason, n, subject, detail);
        }
    }

    /** The same for messages that no publisher was promised, such as wills and QoS 0. */
    public void dropWithoutLoss(
            DropReason reason, long n, LogSubject subject, @Nullable Object detail) {
        if (n > 0) {
            countDrop(reason, n, subject, detail);
            if (tracer.isOn()) {
                traceDrop(reason, n, subject, detail).record();
            }
        }
    }

    /**
     * Counts, logs and traces the loss of one message.
     *
     * @param client its recipient, if it has one
     */
    public void dropMessage(
            DropReason reason, LogSubject subject, TracedMessage message, @Nullable String client) {
        dropMessage(reason, subject, message, client, message.publish().topic());
    }

    /** The same with another detail for the log than the topic. */
    public void dropMessage(
            DropReason reason,
            LogSubject subject,
            TracedMessage message,
            @Nullable String client,
            Object detail) {
        countDrop(reason, 1, subject, detail);
        if (message.publish().qos() > 0) {
            losses.dropped(reason, 1, subject);
        }
        if (client != null && clients != null) {
            clients.dropped(client, reason);
        }
        if (tracer.watches(message, client)) {
            traceDrop(reason, 1, subject, detail).message(message).client(client).record();
        }
    }

    /** Logs the loss of several messages as one event, and traces each. */
    public void dropMessages(
            DropReason reason,
            LogSubject subject,
            List<? extends TracedMessage> messages,
            @Nullable String detail) {
        if (!messages.isEmpty()) {
            countDrop(reason, messages.size(), subject, detail);
            long acknowledged = messages.stream().filter(each -> each.publish().qos() > 0).count();
            if (acknowledged > 0) {
                losses.dropped(reason, acknowledged, subject);
            }
        }
        for (int i = 0; i < messages.size() && tracer.isOn(); i++) {
            traceDrop(reason, 1, subject, detail).message(messages.get(i)).record();
        }
    }

    /**
     * Counts and logs the loss of a stream's record; {@code traced} describes it while a trace
     * runs.
     */
    public void dropRecord(DropReason reason, LogSubject subject, Consumer<EventBuilder> traced) {
        countDrop(reason, 1, subject, null);
        losses.dropped(reason, 1, subject);
        if (tracer.isOn()) {
            EventBuilder event = traceDrop(reason, 1, subject, null);
            traced.accept(event);
            event.record();
        }
    }

    /**
     * Runs the count of a drop at the end of a session or group. If the messages were {@code
     * stored} on replicas, that waits until their deletion, which the caller has written, is
     * committed: a fenced node commits nothing, and its adopter still has them.
     */
    public void afterDeletion(boolean stored, Runnable count) {
        if (stored) {
            afterCommit.accept(count);
        } else {
            count.run();
        }
    }

    private void countDrop(DropReason reason, long n, LogSubject subject, @Nullable Object detail) {
        int i = reason.ordinal();
        drops.setOpaque(i, drops.getPlain(i) + n);
        events.report(DROP_EVENTS.get(i), subject, n, detail);
    }

    private EventBuilder traceDrop(
            DropReason reason, long n, LogSubject subject, @Nullable Object detail) {
        EventBuilder event =
                tracer.event(TraceEvent.Step.DROP)
                        .with(TraceEvent.Field.REASON, reason)
                        .with(TraceEvent.Field.COUNT, n);
        subject.logFields(event::subject);
        return detail instanceof TopicName topic
                ? event.topic(topic)
                : event.with(TraceEvent.Field.DETAIL, detail == null ? null : detail.toString());
    }

    /** Counts and logs a refusal under its MQTT 5 reason code, whatever the client's version. */
    public void refuse(
            Operation operation, ReasonCode code, LogSubject subject, @Nullable Object detail) {
        int i = index(operation, code);
        refusals.setOpaque(i, refusals.getPlain(i) + 1);
        events.report(REFUSAL_EVENTS.get(i), subject, 1, detail);
        if (clients != null && subject instanceof Identity client) {
            clients.refused(operation, REFUSAL_EVENTS.get(i), client, detail);
        }
        if (tracer.isOn() && operation != Operation.PUBLISH) { // a refused publish is a drop
            EventBuilder event = tracer.event(TraceEvent.Step.REFUSE);
            subject.logFields(event::subject);
            event.with(TraceEvent.Field.OPERATION, operation)
                    .with(TraceEvent.Field.REASON, code)
                    .with(TraceEvent.Field.DETAIL, Objects.toString(detail, null))
                    .record();
        }
    }

    /** Logs and lists a refusal that has no reason code, such as a failed TLS handshake. */
    public void reject(
            Operation operation, EventType event, Identity client, @Nullable Object detail) {
        events.report(event, client, 1, detail);
        if (clients != null) {
            clients.refused(operation, event, client, detail);
        }
    }

    /** A refused publish counts both as a refusal and as a drop, but is logged once. */
    public void refusePublish(
            DropReason reason, ReasonCode code, LogSubject subject, String detail) {
        refusePublish(reason, code, subject, detail, null);
    }

    /** The same with the topic, by which traces select. */
    public void refusePublish(
            DropReason reason,
            ReasonCode code,
            LogSubject subject,
            String detail,
            @Nullable TopicName topic) {
        if (tracer.isOn()) {
            traceDrop(reason, 1, subject, topic).with(TraceEvent.Field.DETAIL, detail).record();
        }
        int i = reason.ordinal();
        drops.setOpaque(i, drops.getPlain(i) + 1);
        refuse(Operation.PUBLISH, code, subject, detail);
    }

    /** Logs an event that is neither a drop nor a refusal; any thread. */
    public void event(EventType type, LogSubject subject, @Nullable Object detail) {
        events.report(type, subject, 1, detail);
    }

    public long refused(Operation operation, ReasonCode code) {
        return refusals.getOpaque(index(operation, code));
    }

    public long value(StrategyName strategy) {
        return dispatched.getOpaque(strategy.ordinal());
    }

    public long value(Counter counter) {
        return counters.getOpaque(counter.ordinal());
    }

    public long dropped(DropReason reason) {
        return drops.getOpaque(reason.ordinal());
    }

    private static int index(Operation operation, ReasonCode code) {
        return operation.ordinal() * CODES.size() + code.ordinal();
    }

    /** Drops that the clients asked for, by QoS 0 or an expiry, are no warnings. */
    private static EventType dropEvent(DropReason reason) {
        boolean expected = reason == DropReason.OFFLINE || reason == DropReason.EXPIRED;
        return new EventType("message_dropped", reason.label(), !expected);
    }

    private static EventType refusalEvent(Operation operation, ReasonCode code) {
        boolean expected =
                code == ReasonCode.SESSION_TAKEN_OVER || code == ReasonCode.KEEP_ALIVE_TIMEOUT;
        return new EventType(operation.event(), code.name().toLowerCase(Locale.ROOT), !expected);
    }

    /** Before the shard runs. */
    public void observe(ClientObserver observer) {
        clients = observer;
    }

    /** Before the shard runs. */
    public void reportLossesTo(LossObserver observer) {
        losses = observer;
    }

    /** Before the shard runs, if its store is replicated; see {@link #afterDeletion}. */
    public void awaitCommitsWith(Consumer<Runnable> journal) {
        afterCommit = journal;
    }
}
