package io.rotamq.runner.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Pattern;

/** What the status of an endpoint's answer says about the job (RFC 9110 §15). */
final class HttpOutcomes {
    /** So much of a body is quoted as the cause of a failure. */
    static final int QUOTED_BYTES = 200;

    /** For the statuses that either the job or the set-up can cause, if it is the set-up. */
    private static final Map<Integer, String> ADVICE =
            Map.of(
                    404,
                    "the endpoint does not know the URL: %s; check the path in --http",
                    405,
                    "the endpoint takes no POST at the URL: %s; let that route take POST, or"
                            + " correct the path in --http",
                    414,
                    "the endpoint finds the URL too long: %s; shorten the one in --http",
                    426,
                    "the endpoint demands another protocol: %s; the runner speaks HTTP/1.1, with"
                            + " TLS if --http begins with https://",
                    431,
                    "the endpoint finds the headers too large: %s; lower --max-header-size");

    /** Many servers have only their page to say so, and a 400 would make every job dead. */
    private static final Pattern PLAIN_ON_TLS_PORT =
            Pattern.compile("plain HTTP|HTTP request to an HTTPS");

    private HttpOutcomes() {}

    static Outcome of(HttpConnection.Answer answer, Job job) {
        int status = answer.status();
        if (status / 100 == 2) {
            if (job.maxOutputBytes() == 0) {
                return Outcome.DONE;
            }
            return answer.whole()
                    ? new Outcome.Done(answer.body())
                    : new Outcome.Retry("HTTP " + status + ", but the body was cut off", null);
        }
        // Even a 303, which may point to a result, but as well to a login page.
        if (status < 400) {
            return Outcome.Ambiguous.likelyHandlersFault(
                    "the endpoint redirects: HTTP %d; only 2xx means done, so give --http the final URL, or send a login with --header-file"
                            .formatted(status));
        }
        String body =
                new String(answer.body(), 0, Math.min(answer.body().length, QUOTED_BYTES), UTF_8);
        String cause =
                ("HTTP " + status + " " + body).replaceAll("[\\s\\p{Cc}\\p{Cf}]+", " ").strip();
        Duration delay = RetryAfter.parse(answer.retryAfter(), Instant.now());
        if (job.metadata().containsKey(JsonLines.BATCH_SIZE) && (status == 429 || status == 503)) {
            return new Outcome.Busy(cause, delay); // halving would only send more requests
        }
        if (status == 400 && PLAIN_ON_TLS_PORT.matcher(body).find()) {
            return Outcome.Ambiguous.likelyHandlersFault(
                    "the endpoint expects TLS: HTTP 400; write https:// in --http");
        }
        String advice = ADVICE.get(status);
        if (advice != null) {
            // The start of an error page is only markup.
            String shown = body.stripLeading().startsWith("<") ? "HTTP " + status : cause;
            return new Outcome.Ambiguous(advice.formatted(shown), new Outcome.Dead(cause), false);
        }
        return switch (status) {
            case 421, 425, 429, 502, 503, 504 -> Outcome.Ambiguous.likelyJobsFault(cause, delay);
            case 408 -> new Outcome.Retry(cause, delay);
            case 413 ->
                    answer.retryAfter().isBlank()
                            ? new Outcome.Dead(cause)
                            : new Outcome.Retry(cause, delay);
            default -> status >= 500 ? new Outcome.Retry(cause, delay) : new Outcome.Dead(cause);
        };
    }
}
