package io.rotamq.server.config.parser;

import io.rotamq.core.client.Rate;
import io.rotamq.server.text.Tokens;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A rate such as {@code 100/s}, {@code 1MiB/10s} or {@code 5/min}; empty for no limit. */
public record RateType(boolean bytes) implements ValueType<Optional<Rate>> {
    private static final List<String> UNLIMITED =
            List.of("", "off", "none", "false", "unlimited", "infinity");
    private static final ValueType<Duration> PERIOD =
            NumericTypes.duration(Duration.ofMillis(1), Duration.ofDays(1));

    @Override
    public Optional<Rate> parse(String text, Path base) throws InvalidValue {
        if (UNLIMITED.contains(Tokens.fold(text))) {
            return Optional.empty();
        }
        String[] parts = Tokens.unquote(text).split("/", -1);
        if (parts.length != 2 || parts[1].isBlank()) {
            throw new InvalidValue(ValueTypes.quoted(text) + " is not an amount per period");
        }
        long amount =
                bytes
                        ? NumericTypes.size(1, 1024 * NumericTypes.GIB).parse(parts[0], base)
                        : NumericTypes.integer(1, Integer.MAX_VALUE)
                                .parse(parts[0], base)
                                .longValue();
        String period = parts[1].strip();
        return Optional.of(
                new Rate(
                        amount,
                        PERIOD.parse(
                                        Character.isLetter(period.charAt(0))
                                                ? "1" + period
                                                : period,
                                        base)
                                .toMillis()));
    }

    @Override
    public String allowed() {
        return (bytes ? "a rate such as 1MiB/s" : "a rate such as 100/s or 5/10s") + ", or off";
    }

    @Override
    public String show(Optional<Rate> value) {
        return value.map(
                        rate ->
                                rate.amount()
                                        + "/"
                                        + PERIOD.show(Duration.ofMillis(rate.periodMillis())))
                .orElse("off");
    }
}
