package io.rotamq.config.parser;

import io.rotamq.core.connection.ratelimit.Rate;
import io.rotamq.formats.Numbers;
import io.rotamq.formats.text.Tokens;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A rate such as {@code 100/s}, {@code 1MiB/10s} or {@code 5/min}; empty for no limit. */
public record RateType(boolean bytes) implements ValueType<Optional<Rate>> {
    private static final List<String> UNLIMITED =
            List.of("", "off", "none", "false", "unlimited", "infinity");
    private static final Duration MAX_PERIOD = Duration.ofDays(1);
    private static final ValueType<Duration> PERIOD =
            NumericTypes.duration(Duration.ZERO, MAX_PERIOD);

    @Override
    public Optional<Rate> parse(String text, Path base) throws InvalidValue {
        if (UNLIMITED.contains(Tokens.fold(text))) {
            return Optional.empty();
        }
        Numbers.Rate rate = NumericTypes.read(Numbers::rate, text);
        long amount =
                bytes
                        ? NumericTypes.size(1, 1024 * NumericTypes.GIB).parse(rate.amount(), base)
                        : NumericTypes.integer(1, Integer.MAX_VALUE)
                                .parse(rate.amount(), base)
                                .longValue();
        long period = NumericTypes.inRange(text, rate.periodMillis(), 1, MAX_PERIOD.toMillis());
        return Optional.of(new Rate(amount, period));
    }

    @Override
    public String allowed() {
        return (bytes ? "a rate such as 1MiB/s" : "a rate such as 100/s or 5/10s") + ", or off";
    }

    @Override
    public String show(Optional<Rate> value) {
        return value.map(rate ->
                        rate.amount() + "/" + PERIOD.show(Duration.ofMillis(rate.periodMillis())))
                .orElse("off");
    }
}
