package io.rotamq.tools.client;

/** Validates options that become part of topics and client identifiers. */
public final class Names {
    private static final int MAX_NAME_LENGTH = 200;

    private Names() {}

    /** The value of --topic-prefix without a trailing slash. */
    public static String topicPrefix(String topicPrefix) {
        String prefix = checked("--topic-prefix", topicPrefix.replaceFirst("/$", ""), "+#");
        if (prefix.startsWith("$")) {
            throw new IllegalArgumentException("--topic-prefix must not start with $");
        }
        return prefix;
    }

    /** Returns the value, or throws IllegalArgumentException with a message for the user. */
    public static String checked(String option, String value, String forbidden) {
        if (value.isEmpty() || value.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(
                    option + " must have 1 to " + MAX_NAME_LENGTH + " characters");
        }
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(option + " must not contain control characters");
        }
        if (value.chars().anyMatch(c -> forbidden.indexOf(c) >= 0)) {
            throw new IllegalArgumentException(option + " must not contain any of " + forbidden);
        }
        return value;
    }
}
