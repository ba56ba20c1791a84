package io.rotamq.core.admin.trace;

import io.rotamq.core.admin.trace.TraceEvent.Field;
import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects an event's attributes and offers it to the running traces. Null values are left out. */
public final class EventBuilder {
    private final Tracer tracer;
    private final Step type;
    private final Map<Field, Object> fields = new EnumMap<>(Field.class);
    private final List<String> clients = new ArrayList<>(2);
    private List<String> groups = List.of();
    private @Nullable TopicName topic;
    private @Nullable Publish publish;

    EventBuilder(Tracer tracer, Step type) {
        this.tracer = tracer;
        this.type = type;
    }

    public EventBuilder message(TracedMessage message) {
        if (type == Step.PUBLISH || type == Step.SEND || type == Step.DROP) {
            publish = message.publish();
            with(Field.BYTES, publish.payload().length);
        }
        if (!message.publisherId().isEmpty()) {
            involving(message.publisherId()).with(Field.PUBLISHER, message.publisherId());
        }
        return topic(message.publish().topic())
                .with(Field.MESSAGE, HexFormat.of().toHexDigits(message.traceId()));
    }

    /** Names the message by its position in a stream. */
    public EventBuilder position(String stream, Object partition, Object offset) {
        return with(Field.STREAM, stream)
                .with(Field.MESSAGE, stream + "/" + partition + "/" + offset);
    }

    public EventBuilder topic(TopicName name) {
        topic = name;
        return with(Field.TOPIC, name.toString());
    }

    @Nullable TopicName topic() {
        return topic;
    }

    public EventBuilder client(@Nullable String id) {
        return id == null || id.isEmpty() ? this : involving(id).with(Field.CLIENT, id);
    }

    /** Makes a trace of that client record the event too. */
    public EventBuilder involving(String client) {
        clients.add(client);
        return this;
    }

    public EventBuilder group(@Nullable String name) {
        return name == null ? this : inGroups(List.of(name)).with(Field.GROUP, name);
    }

    /** Makes a trace of one of these groups record the event. */
    public EventBuilder inGroups(List<String> names) {
        groups = names;
        return this;
    }

    public EventBuilder with(Field field, @Nullable Object value) {
        if (value != null) {
            fields.put(
                    field, value instanceof Enum<?> constant ? TraceEvent.label(constant) : value);
        }
        return this;
    }

    /** Takes over a field of a log subject. */
    public void subject(String name, String value) {
        switch (name) {
            case "client" -> client(value);
            case "group", "subscription" -> group(value);
            case "peer" -> with(Field.PEER, value);
            case "stream" -> with(Field.STREAM, value);
            default -> {}
        }
    }

    public void record() {
        tracer.record(this);
    }

    Step type() {
        return type;
    }

    Map<Field, Object> fields() {
        return fields;
    }

    /** Empty if the field is absent. */
    String text(Field field) {
        return fields.getOrDefault(field, "").toString();
    }

    List<String> clients() {
        return clients;
    }

    List<String> groups() {
        return groups;
    }

    byte @Nullable [] payload() {
        return publish == null ? null : publish.payload();
    }

    /** Null for a step that shows no payload. */
    @Nullable Publish publish() {
        return publish;
    }
}
