package io.rotamq.mqtt.topic;

import org.jspecify.annotations.Nullable;

/**
 * A set of share groups, written {@code $share/<name>/<filter>}, {@code $queue/<filter>} or {@code
 * $share/#}.
 *
 * @param shareName {@code +} for any
 */
public record SharePattern(String shareName, TopicPattern topics) {
    private static final String ANY_NAME = "+";
    private static final TopicPattern ANY_TOPIC = TopicPattern.of("#");

    /** Whether the first level of a filter is {@code $share} or {@code $queue}. */
    public static boolean hasSharePrefix(String filter) {
        String first = filter.split("/", 2)[0];
        return first.equals("$share") || first.equals("$queue");
    }

    /** Parses a valid topic filter; null if it has no share prefix, or no filter after it. */
    public static @Nullable SharePattern parse(String filter) {
        if (filter.equals("$share/#")) {
            return new SharePattern(ANY_NAME, ANY_TOPIC);
        }
        String[] parts = (filter.startsWith("$queue/") ? "$share/" + filter : filter).split("/", 3);
        boolean complete =
                parts.length == 3
                        && parts[0].equals("$share")
                        && !parts[1].isEmpty()
                        && !parts[2].isEmpty();
        return complete ? new SharePattern(parts[1], TopicPattern.of(parts[2])) : null;
    }

    public boolean matchesName(String name) {
        return shareName.equals(ANY_NAME) || shareName.equals(name);
    }

    /** Whether it selects groups by name alone, whatever their filter. */
    public boolean isNameOnly() {
        return topics.equals(ANY_TOPIC);
    }
}
