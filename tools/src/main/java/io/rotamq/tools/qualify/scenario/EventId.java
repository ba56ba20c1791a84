package io.rotamq.tools.qualify.scenario;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A record's identity. Its text, such as A3 for record 3 of device A, is the payload. */
public record EventId(String device, long sequence) {
    private static final Pattern FORM = Pattern.compile("([A-Z])([1-9]\\d{0,8})");

    static Optional<EventId> parse(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches()
                ? Optional.of(new EventId(parts.group(1), Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return device + sequence;
    }
}
