package io.rotamq.api.consent;

import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Things of one kind that a request would destroy.
 *
 * @param group the group that loses unfinished jobs; null for any other loss
 * @param count {@link #UNKNOWN} if they cannot be counted now
 * @param exact false if the count is an estimate
 * @param text such as {@code 400 unfinished jobs of group billing}
 */
public record Loss(@Nullable String group, long count, boolean exact, String text) {
    public static final long UNKNOWN = -1;

    /** The noun is in the singular, and {@code whose} follows it. */
    public static Loss of(long count, boolean exact, String noun, String whose) {
        String text =
                count < 0
                        ? "%ss%s that cannot be counted now".formatted(noun, whose)
                        : "%s%d %s%s%s"
                                .formatted(
                                        exact ? "" : "about ",
                                        count,
                                        noun,
                                        count == 1 ? "" : "s",
                                        whose);
        return new Loss(null, count, exact && count >= 0, text);
    }

    public static Loss ofJobs(SubscriptionFilter group, long count, boolean exact, String noun) {
        Loss loss = of(count, exact, noun, " of group " + group.shareName());
        return new Loss(group.toString(), count, loss.exact, loss.text);
    }

    public static String describe(List<Loss> losses) {
        return losses.stream().map(Loss::text).collect(Collectors.joining(", and "));
    }
}
