package io.rotamq.server.group;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.Settle;
import io.rotamq.core.port.OptionType;
import io.rotamq.formats.text.Durations;

/** Says in words how long a group retries a job, for the commands and the dashboard alike. */
final class RetryText {
    private RetryText() {}

    static String of(GroupOptions options, boolean durable) {
        return retries(options, durable) + rejections(options, durable);
    }

    private static String retries(GroupOptions options, boolean durable) {
        int attempts = options.get(GroupOption.MAX_ATTEMPTS);
        long patience = durable ? options.get(GroupOption.RETRY_FOR) : 0;
        if (attempts == 0 || patience == OptionType.FOREVER) {
            return "A failing job is retried until it succeeds.";
        }
        String end = durable ? "becomes a dead letter" : "is given up";
        long delays = delays(options, attempts);
        if (patience > delays) {
            return "A failing job is retried for %s, and then %s."
                    .formatted(Durations.exact(patience), end);
        }
        if (attempts == 1) {
            return "A job that fails is not retried, and " + end + ".";
        }
        return "A failing job gets %d attempts%s, and then %s."
                .formatted(
                        attempts, delays == 0 ? "" : " in about " + Durations.rough(delays), end);
    }

    /** The time between the first and the last of so many attempts that fail at once. */
    private static long delays(GroupOptions options, int attempts) {
        long sum = 0;
        for (int failures = 1; failures < attempts; failures++) {
            long delay = options.backOff(failures);
            if (delay == options.backOff(failures + 1)) {
                return sum + delay * (attempts - failures);
            }
            sum += delay;
        }
        return sum;
    }

    private static String rejections(GroupOptions options, boolean durable) {
        if (durable && options.get(GroupOption.SETTLE) == Settle.EXPLICIT) {
            return "";
        }
        return switch (options.get(GroupOption.ON_REJECT)) {
            case REDELIVER -> "";
            case DISCARD -> " A job that gets a negative PUBACK is discarded.";
            case DEAD_LETTER -> " A job that gets a negative PUBACK becomes a dead letter at once.";
        };
    }
}
