package io.rotamq.core.admin.trace;

import io.rotamq.core.admin.trace.TraceEvent.Copy;
import io.rotamq.core.admin.trace.TraceEvent.Field;
import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One node's recording of one trace. All shards add to it under its monitor. */
public final class Trace {
    /** Longer payloads are cut. */
    public static final int MAX_PAYLOAD = 1_024;

    private static final long MAX_BYTES = 16 << 20;
    private static final int EVENT_BYTES = 256;
    private static final int PAGE_BYTES = 512 << 10;
    private static final int MAX_RETURNS = 20_000;

    /**
     * What to record; see {@link TraceSelector}.
     *
     * @param started wall-clock milliseconds
     */
    public record Spec(
            String id, long started, Scope scope, int seconds, int maxEvents, boolean payloads) {}

    /** The criteria as the operator wrote them. */
    public record Scope(@Nullable String client, @Nullable String filter, @Nullable String group) {
        /** Throws {@code IllegalArgumentException} if they are invalid. */
        public TraceSelector selector() {
            return new TraceSelector(client, filter, group);
        }
    }

    /** Why a trace ended. */
    public enum End {
        EVENTS,
        BYTES,
        TIME,
        STOPPED
    }

    /** A message of a group. */
    public record GroupMessage(String group, String message) {}

    /**
     * The first time that a delivery of a message went back to its group unfinished.
     *
     * @param position the number of events recorded before
     */
    public record Return(GroupMessage of, String client, long time, int position) {}

    /** Consecutive events, and the state of the trace when they were read. */
    public record Page(List<TraceEvent> events, int recorded, @Nullable End end) {}

    /**
     * A payload that an event shows, with what else its message's key may depend on.
     *
     * @param publisher empty if the broker sends the message, as it does from a stream
     * @param whole false if the payload was cut
     */
    public record Kept(Publish message, String publisher, boolean whole) {}

    private final Spec spec;
    private final TraceSelector selector;
    private final long deadline;
    private final List<TraceEvent> events = new ArrayList<>();
    private final CopyDetector copies = new CopyDetector();
    private final LinkedHashMap<GroupMessage, Return> returns = new LinkedHashMap<>();
    private final Map<String, TopicName> recordTopics = new HashMap<>();

    /** By the position of the event. */
    private final Map<Integer, Kept> payloads = new HashMap<>();

    private long bytes;
    private volatile @Nullable End end;

    Trace(Spec spec, long now) {
        this.spec = spec;
        this.selector = spec.scope().selector();
        this.deadline = now + spec.seconds() * 1_000L;
    }

    public Spec spec() {
        return spec;
    }

    TraceSelector selector() {
        return selector;
    }

    long deadline() {
        return deadline;
    }

    boolean isRunning() {
        return end == null;
    }

    synchronized void end(End why) {
        if (end == null) {
            end = why;
        }
    }

    synchronized void add(EventBuilder builder, LongSupplier wallClock) {
        if (end != null) {
            return;
        }
        Map<Field, Object> fields = new EnumMap<>(builder.fields());
        Copy copy = builder.type() == Step.SEND ? copies.classify(builder) : null;
        if (copy != null) {
            fields.putIfAbsent(Field.COPY, TraceEvent.label(copy));
        }
        Publish publish = builder.publish();
        if (spec.payloads() && publish != null) {
            fields.put(Field.PAYLOAD, keep(publish, builder.text(Field.PUBLISHER)));
        }
        TraceEvent event = new TraceEvent(wallClock.getAsLong(), builder.type(), fields);
        events.add(event);
        TopicName topic = builder.topic();
        if (topic != null && fields.containsKey(Field.STREAM)) {
            recordTopics.put(builder.text(Field.MESSAGE), topic);
        }
        bytes += size(event);
        if (events.size() >= spec.maxEvents()) {
            end = End.EVENTS;
        } else if (bytes >= MAX_BYTES) {
            end = End.BYTES;
        }
    }

    private byte[] keep(Publish publish, String publisher) {
        int length = publish.payload().length;
        byte[] shown = Arrays.copyOf(publish.payload(), Math.min(length, MAX_PAYLOAD));
        Publish message =
                new Publish(publish.topic(), shown, 0, false, false, 0, -1, publish.properties());
        payloads.put(events.size(), new Kept(message, publisher, shown.length == length));
        bytes += publish.properties().length;
        return shown;
    }

    /** Their events stay, since readers go by position. Returns how many it has removed. */
    public synchronized int removePayloads(Predicate<Kept> which) {
        List<Integer> positions =
                payloads.entrySet().stream()
                        .filter(each -> which.test(each.getValue()))
                        .map(Map.Entry::getKey)
                        .toList();
        for (int position : positions) {
            TraceEvent event = events.get(position);
            Map<Field, Object> fields = new EnumMap<>(event.fields());
            fields.remove(Field.PAYLOAD);
            events.set(position, new TraceEvent(event.time(), event.type(), fields));
            payloads.remove(position);
        }
        return positions.size();
    }

    /** A durable group knows only the offset of a record in flight. */
    synchronized void addKnownTopic(EventBuilder event) {
        TopicName topic = recordTopics.get(event.text(Field.MESSAGE));
        if (topic != null) {
            event.topic(topic);
        }
    }

    /** Notes returns by any client, since the traced one may get the message next. */
    synchronized void noteReturn(EventBuilder event, long time) {
        GroupMessage key = new GroupMessage(event.text(Field.GROUP), event.text(Field.MESSAGE));
        TopicName topic = event.topic();
        if (topic != null && selector.acceptsTopic(topic) && selector.acceptsGroup(key.group())) {
            returns.putIfAbsent(
                    key, new Return(key, event.text(Field.CLIENT), time, events.size()));
            if (returns.size() > MAX_RETURNS) {
                returns.pollFirstEntry();
            }
        }
    }

    /** The returns on this node of any of these messages. */
    public synchronized List<Return> returnsOf(List<GroupMessage> messages) {
        return messages.stream().map(returns::get).filter(Objects::nonNull).toList();
    }

    /** Up to {@code limit} events from position {@code from}; fewer if they are large. */
    public synchronized Page read(int from, int limit) {
        List<TraceEvent> page = new ArrayList<>();
        long pageBytes = 0;
        for (int i = from;
                i < events.size() && page.size() < limit && pageBytes < PAGE_BYTES;
                i++) {
            page.add(events.get(i));
            pageBytes += size(events.get(i));
        }
        return new Page(page, events.size(), end);
    }

    private static long size(TraceEvent event) {
        long size = EVENT_BYTES;
        for (Object value : event.fields().values()) {
            size += size(value);
        }
        return size;
    }

    private static long size(@Nullable Object value) {
        return switch (value) {
            case String text -> text.length();
            case byte[] payload -> payload.length;
            case List<?> list -> list.stream().mapToLong(each -> 32 + size(each)).sum();
            case MatchedSubscription subscription -> size(subscription.filter());
            case TraceEvent.PassedOver worker -> worker.client().length();
            case null, default -> 0;
        };
    }
}
