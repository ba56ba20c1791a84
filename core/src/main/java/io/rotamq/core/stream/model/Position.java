package io.rotamq.core.stream.model;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Locale;
import java.util.Optional;

/** A place in a partition. {@code toString} gives the text that {@link #parse} reads. */
public sealed interface Position {
    Position EARLIEST = new Earliest();
    Position LATEST = new Latest();
    String ALLOWED = "earliest, latest, an offset, or a time such as 2026-01-31T08:00:00Z";

    /** The oldest message that is retained. */
    record Earliest() implements Position {
        @Override
        public String toString() {
            return "earliest";
        }
    }

    /** The next message to be published. */
    record Latest() implements Position {
        @Override
        public String toString() {
            return "latest";
        }
    }

    record Offset(long offset) implements Position {
        @Override
        public String toString() {
            return Long.toString(offset);
        }
    }

    /** The first message stored at or after a time, in milliseconds since 1970. */
    record Time(long millis) implements Position {
        @Override
        public String toString() {
            return Instant.ofEpochMilli(millis).toString();
        }
    }

    /**
     * Empty unless the text is one of {@link #ALLOWED}, with or without {@code offset:} or {@code
     * time:}.
     */
    static Optional<Position> parse(String text) {
        String word = text.strip().toLowerCase(Locale.ROOT);
        if (word.equals("earliest") || word.equals("latest")) {
            return Optional.of(word.equals("latest") ? LATEST : EARLIEST);
        }
        if (word.matches("(offset:)?[0-9]{1,18}")) {
            return Optional.of(new Offset(Long.parseLong(word.replace("offset:", ""))));
        }
        try {
            OffsetDateTime time =
                    OffsetDateTime.parse(word.replaceFirst("^time:", "").replace(' ', 'T'));
            return Optional.of(new Time(time.toInstant().toEpochMilli()));
        } catch (DateTimeException | ArithmeticException e) {
            return Optional.empty();
        }
    }
}
