package io.rotamq.api.consent;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Refusals;
import io.rotamq.api.Responder;
import io.rotamq.api.Responses;
import io.rotamq.core.port.Clock;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.formats.text.Tokens;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How much a request may destroy, from its query parameter {@code discard}: nothing ({@code
 * false}), anything ({@code true}), or what an earlier answer has counted (its {@code confirm}).
 * With {@code count}, the request only counts.
 *
 * <p>A {@code confirm} holds the total and the time of the count, so the broker keeps no state. A
 * route that can spare what has arrived since then does so. Any other asks again if there is more.
 */
public final class Consent {
    private static final String PARAMETER = "discard";
    private static final Pattern CONFIRM = Pattern.compile("([0-9]{1,18})-([0-9]{1,15})");

    /** Stands for a total that is not known, and is more than any other. */
    private static final long ANY = 999_999_999_999_999_999L;

    private enum Mode {
        NOTHING,
        ANYTHING,
        COUNTED,
        ONLY_COUNT
    }

    /** A part of a request's work. */
    @FunctionalInterface
    public interface Step<T> {
        T run() throws ApiException, StreamException, IOException;
    }

    private final ApiRequest request;
    private final Mode mode;
    private final long limit;
    private final long asOf;

    private Consent(ApiRequest request, Mode mode, long limit, long asOf) {
        this.request = request;
        this.mode = mode;
        this.limit = limit;
        this.asOf = asOf;
    }

    /** For a request that destroys as a side effect. By default it may destroy nothing. */
    public static Consent of(ApiRequest request) throws ApiException {
        return read(request, "false", 0);
    }

    /** For a request that does nothing but destroy what it names. By default it may. */
    public static Consent impliedBy(ApiRequest request) throws ApiException {
        return read(request, "true", 0);
    }

    /** The same for a route that uses {@link #asOf}. */
    public static Consent impliedBy(ApiRequest request, Clock clock) throws ApiException {
        long next = clock.wallMillis() + 1;
        // So that all that exists now is older than that, and all that comes after the count is
        // not.
        LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        return read(request, "true", next);
    }

    private static Consent read(ApiRequest request, String absent, long now) throws ApiException {
        String text = request.query(PARAMETER).orElse(absent).strip().toLowerCase(Locale.ROOT);
        Matcher confirm = CONFIRM.matcher(text);
        if (confirm.matches()) {
            long total = Long.parseLong(confirm.group(1));
            return new Consent(request, Mode.COUNTED, total, Long.parseLong(confirm.group(2)));
        }
        if (text.equals("count")) {
            return new Consent(request, Mode.ONLY_COUNT, 0, now);
        }
        String allowed = "true, false, count, or the confirm of an earlier answer";
        boolean anything =
                text.isEmpty()
                        || Tokens.bool(text)
                                .orElseThrow(() -> ApiRequest.invalid(PARAMETER, text, allowed));
        return anything
                ? new Consent(request, Mode.ANYTHING, ANY, now)
                : new Consent(request, Mode.NOTHING, 0, now);
    }

    /**
     * Whether the caller has confirmed a count, which does not cover what is from {@link #asOf} on.
     */
    public boolean isCounted() {
        return mode == Mode.COUNTED;
    }

    /** The time of the count that was confirmed, or else of this request. */
    public long asOf() {
        return asOf;
    }

    /** The most things that may be destroyed. */
    public long limit() {
        return limit;
    }

    /** For a route that counts over several requests, and so cannot check the total. */
    public String confirmation() {
        return ANY + "-" + asOf;
    }

    /**
     * Takes the action if the caller allows its losses, and returns its answer.
     *
     * @throws ApiException 409 with the losses, the question to ask and its {@code confirm}
     */
    public Object run(Step<List<Loss>> count, Step<?> action) throws ApiException, IOException {
        try {
            if (mode == Mode.ANYTHING) {
                return action.run();
            }
            List<Loss> losses = count.run().stream().filter(each -> each.count() != 0).toList();
            if (mode == Mode.ONLY_COUNT) {
                request.auditAs("dry run");
                // Not 200, whose body would be that of the action.
                return (Responder)
                        http -> {
                            http.status(202);
                            Responses.json(forecast(losses)).respond(http);
                        };
            }
            if (total(losses) > limit) {
                throw refusal(losses);
            }
            return action.run();
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
    }

    /** For losses that go beyond what the caller has allowed. */
    public ApiException refusal(List<Loss> losses) {
        String lost = Loss.describe(losses);
        if (mode != Mode.COUNTED) {
            return new ApiException(
                    409,
                    "nothing was changed: this would give up "
                            + lost
                            + "; to go ahead, add --discard (in a request, discard=true)",
                    forecast(losses));
        }
        // While publishers run, another count would be out of date again.
        return new ApiException(
                409,
                "nothing was changed: there is more than was confirmed, now " + lost,
                Map.of(
                        "losses",
                        losses,
                        "question",
                        "There is more by now. This gives up "
                                + lost
                                + ", and whatever arrives until you go on.",
                        "confirm",
                        "true"));
    }

    private Map<String, ?> forecast(List<Loss> losses) {
        return Map.of(
                "losses",
                losses,
                "question",
                losses.isEmpty() ? "" : "This gives up " + Loss.describe(losses) + ".",
                "confirm",
                total(losses) + "-" + asOf);
    }

    private static long total(List<Loss> losses) {
        return losses.stream().anyMatch(each -> each.count() < 0)
                ? ANY
                : losses.stream().mapToLong(Loss::count).sum();
    }
}
