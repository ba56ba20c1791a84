package io.rotamq.core.stream.model;

import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/** A place in a partition. {@code toString} gives the text that {@link #parse} reads. */
public sealed interface Position {
    Position EARLIEST = new Earliest();
    Position LATEST = new Latest();
    String ALLOWED =
            "earliest, latest, an offset, an age such as 1h, or a time such as 2026-01-31,"
                    + " 2026-01-31 08:00 or 2026-01-31T08:00:00+01:00 (UTC if it has no zone)";

    /** How far the clock of a client may be ahead when it names the present time. */
    long CLOCK_TOLERANCE_MILLIS = 5_000;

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

    /** The first message of the last so many milliseconds. It is never stored or sent to a peer. */
    record Ago(long millis) implements Position {

        @Override
        public String toString() {
            return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
        }
    }

    /** Replaces an age by the time that it means now. */
    static Position absolute(Position position, long now) {
        return position instanceof Ago(long millis)
                ? new Time(Math.max(0, now - millis))
                : position;
    }

    /** For a request that is carried out at once, in which a time without a date means today. */
    static Optional<Position> parse(String text, long now) {
        return parse(text).or(() -> TimeText.today(text.strip(), now));
    }

    /**
     * Like {@link #absolute}, for the position of a cursor. A cursor cannot wait for a time: it
     * would deliver everything that is published until then.
     */
    static Position forCursor(Position position, long now) throws StreamException {
        if (position instanceof Time(long millis) && millis > now + CLOCK_TOLERANCE_MILLIS) {
            throw StreamException.invalid(
                    "%s is in the future; the broker's time is %s (UTC). Use latest, or give the zone of the time"
                            .formatted(position, new Time(now)));
        }
        return absolute(position, now);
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
        return TimeText.parse(text.strip().replaceFirst("(?i)^time:", ""));
    }
}
