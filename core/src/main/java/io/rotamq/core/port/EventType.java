package io.rotamq.core.port;

/**
 * A kind of logged event. Each has its own rate limit, so names must come from a fixed set and
 * never from client input.
 *
 * @param name in snake case, for example {@code message_dropped}
 * @param reason in snake case; empty if the name says it all
 * @param warning false for events of normal operation, which are logged at level info
 */
public record EventType(String name, String reason, boolean warning) {
    public static EventType warning(String name) {
        return new EventType(name, "", true);
    }

    public static EventType info(String name) {
        return new EventType(name, "", false);
    }
}
