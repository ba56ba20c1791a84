package io.rotamq.worker.event;

/** Reads a record's identity. Runs on the MQTT client's callback thread, so it should be quick. */
@FunctionalInterface
public interface Decoder {
    /** Returns the record; any exception marks the message as undecodable. */
    Event decode(Message message) throws Exception;

    /**
     * Reads the user properties {@code device}, {@code sequence} and, optionally, {@code
     * generation}.
     */
    static Decoder userProperties() {
        return message -> numbered(required(message, "device"), message);
    }

    /** Like {@link #userProperties}, but the device is a topic level, counted from 1. */
    static Decoder topicLevel(int level) {
        if (level < 1) {
            throw new IllegalArgumentException("topic levels are counted from 1, not " + level);
        }
        return message -> {
            String[] levels = message.topic().split("/", -1);
            if (levels.length < level) {
                throw new IllegalArgumentException("the topic has no level " + level);
            }
            return numbered(levels[level - 1], message);
        };
    }

    /** Identifies a record by its {@link StreamPosition}, for devices that number nothing. */
    static Decoder streamPosition() {
        return message -> StreamPosition.of(message).event(message);
    }

    private static Event numbered(String device, Message message) {
        long generation = number("generation", message.userProperty("generation").orElse("0"));
        return Event.of(
                device, generation, number("sequence", required(message, "sequence")), message);
    }

    private static String required(Message message, String name) {
        return message.userProperty(name)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "the user property '"
                                        + name
                                        + "' is missing"
                                        + (message.userProperty("offset").isPresent()
                                                ? ": for devices that number nothing, use"
                                                        + " Gate.streamPosition"
                                                : "")));
    }

    private static long number(String name, String value) {
        try {
            return Long.parseLong(value.strip());
        } catch (NumberFormatException _) {
            // Without the cause: its message repeats the value unescaped.
            throw new IllegalArgumentException(
                    "the user property '" + name + "' is not an integer: " + Printable.of(value));
        }
    }
}
