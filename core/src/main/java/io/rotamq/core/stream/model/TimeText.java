package io.rotamq.core.stream.model;

import io.rotamq.formats.Numbers;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the times and ages of a {@link Position}. A time without a zone is in UTC, so that a text
 * means the same on every machine and in every interface.
 */
final class TimeText {
    /** Also keeps the patterns from working on a client's long text. */
    private static final int MAX_LENGTH = 100;

    private static final String CLOCK = "(?<time>[0-9]{1,2}:[0-9:.]+)";
    private static final String ZONE = " ?(?<zone>[A-Za-z+-][^ ]*)?";
    private static final Pattern TIME =
            Pattern.compile(
                    "(?<date>[+-]?[0-9]{4,9}-[0-9]{2}-[0-9]{2})(?:[Tt ]" + CLOCK + ")?" + ZONE);
    private static final Pattern TIME_OF_DAY = Pattern.compile(CLOCK + ZONE);

    private TimeText() {}

    static Optional<Position> parse(String text) {
        if (text.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        Matcher time = TIME.matcher(text);
        try {
            if (time.matches()) {
                return Optional.of(time(time));
            }
            return age(text.replaceFirst("ago$", ""));
        } catch (DateTimeException | ArithmeticException | Numbers.Malformed e) {
            return Optional.empty();
        }
    }

    /** A time without a date, on the day that it is now in that time's zone. */
    static Optional<Position> today(String text, long now) {
        Matcher time = TIME_OF_DAY.matcher(text);
        if (text.length() > MAX_LENGTH || !time.matches()) {
            return Optional.empty();
        }
        try {
            return parse(
                    LocalDate.ofInstant(Instant.ofEpochMilli(now), zone(time.group("zone")))
                            + " "
                            + text);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static Position time(Matcher parts) {
        String time = parts.group("time");
        LocalTime ofDay =
                time == null
                        ? LocalTime.MIDNIGHT
                        : LocalTime.parse(time.indexOf(':') == 1 ? "0" + time : time);
        return new Position.Time(
                ZonedDateTime.of(
                                LocalDate.parse(parts.group("date")),
                                ofDay,
                                zone(parts.group("zone")))
                        .toInstant()
                        .toEpochMilli());
    }

    private static ZoneId zone(@Nullable String text) {
        return text == null
                ? ZoneOffset.UTC
                : ZoneId.of(text.contains("/") ? text : text.toUpperCase(Locale.ROOT));
    }

    /** A number without a unit is an offset, or a mistake. */
    private static Optional<Position> age(String text) throws Numbers.Malformed {
        return Numbers.isBare(text)
                ? Optional.empty()
                : Optional.of(new Position.Ago(Numbers.duration(text).toMillis()));
    }
}
