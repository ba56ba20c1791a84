package io.rotamq.server.cluster.drain;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.config.parser.RateType;
import io.rotamq.config.parser.ValueType;
import java.nio.file.Path;

/**
 * How many clients may be disconnected now, so that they reach the other nodes at a steady rate.
 * Times are those of {@link System#nanoTime}. Not thread-safe.
 */
public final class DisconnectPace {
    public static final String DEFAULT_RATE = "100/s";

    /** The pause between two steps that use the allowance. */
    public static final long STEP_MILLIS = 100;

    /** What a slow step has missed beyond this is not made up for, since that would be a burst. */
    private static final double BURST_SECONDS = 0.2;

    private static final String RATES = "a rate such as 100/s or 5/10s";

    private double perSecond;
    private long refilledUntil;
    private double allowance;

    /** Allows nothing before {@code start}. */
    public DisconnectPace(double perSecond, long start) {
        this.perSecond = perSecond;
        this.refilledUntil = start;
    }

    /** Reads the field {@code rate} of a request; blank means the default. */
    public static double perSecond(String rate) throws ApiException {
        String text = rate.isBlank() ? DEFAULT_RATE : rate.strip();
        try {
            return new RateType(false)
                    .parse(text, Path.of(""))
                    .orElseThrow(() -> ApiRequest.invalid("rate", text, RATES))
                    .perSecond();
        } catch (ValueType.InvalidValue e) {
            throw ApiRequest.invalid("rate", text, RATES);
        }
    }

    public void changeTo(double perSecond) {
        this.perSecond = perSecond;
    }

    public void refill(long now) {
        long elapsed = Math.max(0, now - refilledUntil);
        refilledUntil += elapsed;
        allowance = Math.min(allowance + perSecond * elapsed / 1e9, 1 + perSecond * BURST_SECONDS);
    }

    public int allowed() {
        return (int) allowance;
    }

    public void use(int disconnects) {
        allowance -= disconnects;
    }
}
