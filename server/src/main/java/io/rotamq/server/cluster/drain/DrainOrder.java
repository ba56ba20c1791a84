package io.rotamq.server.cluster.drain;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.ValueType;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A request to start or cancel a drain. Other nodes read its JSON form, so only add to it.
 *
 * @param rate empty for that of the running drain, or else the default
 * @param delayMillis before the first disconnect
 * @param jobTimeoutMillis null for that of the running drain, or else the default
 */
record DrainOrder(
        boolean drain,
        String rate,
        double perSecond,
        long delayMillis,
        @Nullable Long jobTimeoutMillis) {
    static final DrainOrder CANCEL = new DrainOrder(false, "", 0, 0, null);

    private static final String DEFAULT_DELAY = "10s";
    private static final ValueType<Duration> DELAY =
            NumericTypes.duration(Duration.ZERO, Duration.ofHours(1));
    private static final ValueType<Duration> JOB_TIMEOUT =
            NumericTypes.duration(Duration.ZERO, Duration.ofDays(1));

    /** Each may be blank. */
    static DrainOrder parse(String rate, String delay, String jobTimeout) throws ApiException {
        return new DrainOrder(
                true,
                rate.strip(),
                DisconnectPace.perSecond(rate),
                millis("delay", DELAY, delay.isBlank() ? DEFAULT_DELAY : delay.strip()),
                jobTimeout.isBlank()
                        ? null
                        : millis("job-timeout", JOB_TIMEOUT, jobTimeout.strip()));
    }

    private static long millis(String field, ValueType<Duration> type, String text)
            throws ApiException {
        try {
            return type.parse(text, Path.of("")).toMillis();
        } catch (ValueType.InvalidValue e) {
            throw ApiRequest.invalid(field, text, type.allowed());
        }
    }
}
