package io.rotamq.core.stream.model;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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

    private static final Pattern TIME =
            Pattern.compile(
                    "(?<date>[+-]?[0-9]{4,9}-[0-9]{2}-[0-9]{2})"
                            + "(?:[Tt ](?<time>[0-9]{1,2}:[0-9:.]+))? ?(?<zone>[A-Za-z+-][^ ]*)?");
    private static final Pattern AGE = Pattern.compile("(?:[0-9]{1,9} ?(?:ms|[smhdw]) ?)+(?:ago)?");
    private static final Pattern AGE_PART = Pattern.compile("([0-9]+) ?(ms|[smhdw])");
    private static final Map<String, Long> UNIT_MILLIS =
            Map.of(
                    "ms",
                    1L,
                    "s",
                    1_000L,
                    "m",
                    60_000L,
                    "h",
                    3_600_000L,
                    "d",
                    86_400_000L,
                    "w",
                    604_800_000L);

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
            return AGE.matcher(text).matches() ? Optional.of(age(text)) : Optional.empty();
        } catch (DateTimeException | ArithmeticException e) {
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

    private static Position age(String text) {
        long millis = 0;
        Matcher part = AGE_PART.matcher(text);
        while (part.find()) {
            long unit = Objects.requireNonNull(UNIT_MILLIS.get(part.group(2)));
            millis = Math.addExact(millis, Long.parseLong(part.group(1)) * unit);
        }
        return new Position.Ago(millis);
    }
}
