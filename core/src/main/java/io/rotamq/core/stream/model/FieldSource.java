package io.rotamq.core.stream.model;

import io.rotamq.core.publish.json.JsonPath;
import java.util.Locale;
import java.util.Optional;

/** Where a message carries its id, its sequence number or its generation. */
public record FieldSource(Kind kind, String argument) {
    public static final String ALLOWED =
            "user-property:NAME, topic-level:N with N from 1, or json:FIELD with dots for nesting";

    private static final int MAX_LENGTH = 1_000;

    /** The part of the message. */
    public enum Kind {
        USER_PROPERTY,
        TOPIC_LEVEL,
        JSON;

        String prefix() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-') + ":";
        }
    }

    /** The reverse of {@link #toString}. */
    public static Optional<FieldSource> parse(String text) {
        int start = text.indexOf(':') + 1;
        String prefix = text.substring(0, start).strip().toLowerCase(Locale.ROOT).replace('_', '-');
        for (Kind kind : Kind.values()) {
            if (kind.prefix().equals(prefix)) {
                return Optional.of(new FieldSource(kind, text.substring(start).strip()))
                        .filter(FieldSource::isValid);
            }
        }
        return Optional.empty();
    }

    private boolean isValid() {
        if (argument.length() > MAX_LENGTH || argument.chars().anyMatch(Character::isISOControl)) {
            return false;
        }
        return switch (kind) {
            case USER_PROPERTY -> !argument.isEmpty();
            case TOPIC_LEVEL -> argument.matches("[1-9][0-9]{0,4}");
            case JSON -> JsonPath.isValid(argument);
        };
    }

    @Override
    public String toString() {
        return kind.prefix() + argument;
    }
}
