package io.rotamq.server.monitoring.logging;

import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Formats an event as {@code name key="value" ...}. Clients choose the values, so these are quoted,
 * escaped and truncated: none can forge a field or a line.
 */
final class EventLine {
    private static final int MAX_VALUE_LENGTH = 300;

    private EventLine() {}

    /** What happened, and to whom. */
    static String head(EventType type, LogSubject subject) {
        StringBuilder line = new StringBuilder(type.name());
        if (!type.reason().isEmpty()) {
            line.append(" reason=").append(type.reason());
        }
        subject.logFields((name, value) -> line.append(field(name, value)));
        return line.toString();
    }

    /** The fields that follow the head in the line of a first occurrence. */
    static String tail(long count, @Nullable Object detail) {
        String counted = count == 1 ? "" : " count=" + count;
        return switch (detail) {
            case null -> counted;
            case TopicName topic -> counted + field("topic", topic.toString());
            default -> counted + field("detail", detail.toString());
        };
    }

    private static String field(String name, String value) {
        StringBuilder field = new StringBuilder(" ").append(name).append("=\"");
        int length = Math.min(value.length(), MAX_VALUE_LENGTH);
        value.substring(0, length).codePoints().forEach(c -> field.append(escape(c)));
        return field.append(length < value.length() ? "...\"" : "\"").toString();
    }

    private static String escape(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    "\\u%04x".formatted(codePoint);
            default ->
                    (codePoint == '"' || codePoint == '\\' ? "\\" : "")
                            + Character.toString(codePoint);
        };
    }
}
