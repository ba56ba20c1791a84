package io.rotamq.runner.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;

/** What the status of an endpoint's answer says about the job (RFC 9110 §15). */
final class HttpOutcomes {
    /** So much of a body is quoted as the cause of a failure. */
    static final int QUOTED_BYTES = 200;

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
        return switch (status) {
            case 404, 405, 414, 426, 431 ->
                    new Outcome.Ambiguous(cause, new Outcome.Dead(cause), false);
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
