package io.rotamq.server.drain;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.ValueType;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A request to start or cancel a drain. Other nodes read its JSON form, so only add to it.
 *
 * @param rate empty for that of the running drain, or else the default
 * @param delayMillis before the first disconnect
 */
record DrainOrder(boolean drain, String rate, double perSecond, long delayMillis) {
    static final DrainOrder CANCEL = new DrainOrder(false, "", 0, 0);

    private static final String DEFAULT_DELAY = "10s";
    private static final ValueType<Duration> DELAY =
            NumericTypes.duration(Duration.ZERO, Duration.ofHours(1));

    /** Both may be blank. */
    static DrainOrder parse(String rate, String delay) throws ApiException {
        return new DrainOrder(
                true,
                rate.strip(),
                DisconnectPace.perSecond(rate),
                millis(delay.isBlank() ? DEFAULT_DELAY : delay.strip()));
    }

    private static long millis(String delay) throws ApiException {
        try {
            return DELAY.parse(delay, Path.of("")).toMillis();
        } catch (ValueType.InvalidValue e) {
            throw ApiRequest.invalid("delay", delay, DELAY.allowed());
        }
    }
}
