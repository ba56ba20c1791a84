package io.rotamq.runner;

import io.rotamq.tools.client.BrokerAddress;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells the user which group the runner has joined, and what it cannot promise there. Used on the
 * event loop only.
 */
final class Announcements {
    /** What RotaMQ says of a plain group that resembles a durable one. */
    private static final Pattern SUGGESTION =
            Pattern.compile("did you mean '\\$share/([^/]+)/.*", Pattern.DOTALL);

    private final WorkSettings settings;
    private final WorkStatus status;
    private @Nullable String announcedFallback;
    private @Nullable String announced;
    private boolean windowAnnounced;

    Announcements(WorkSettings settings, WorkStatus status) {
        this.settings = settings;
        this.status = status;
    }

    void subscribed(BrokerAddress broker, Subscription subscription) {
        Terms terms = Objects.requireNonNull(subscription.terms());
        String fallback = subscription.fallback();
        if (fallback != null && !fallback.equals(announcedFallback)) {
            explain(fallback, terms);
        }
        announcedFallback = fallback;
        checkWindow(subscription.filter(), terms);
        String line =
                "working on %s at %s as %s%s"
                        .formatted(
                                subscription.filter(),
                                broker,
                                settings.client().id(),
                                fallback == null ? ", with explicit settlement" : "");
        // While only a job can end a pause, the runner joins the group for each try.
        if (status.pauseCause == null || !line.equals(announced)) {
            status.log(line);
        }
        announced = line;
    }

    /** On a plain group of RotaMQ there is usually nothing to say. */
    private void explain(String fallback, Terms terms) {
        Matcher suggestion = SUGGESTION.matcher(fallback);
        if (settings.source().isBareName()) {
            status.log(
                    "'%s' is taken as a topic; for the group of that name, run: rotamq work --group %s"
                            .formatted(settings.source().text(), word(settings.source().text())));
        }
        if (!terms.results()) {
            status.log("no explicit settlement: " + fallback);
            status.log(
                    "jobs are acknowledged when they end, in order of arrival, so a slow one delays"
                        + " others and cannot be extended; retries happen in this process; a dead"
                        + " job gets a negative PUBACK, which the broker may simply discard");
        } else if (suggestion.find()) {
            status.log(
                    "this is a plain group; %s For that group, run: rotamq work --group %s"
                            .formatted(suggestion.group(), word(suggestion.group(1))));
        }
        if (!terms.persistent()) {
            status.log(
                    (settings.client().ownId()
                                    ? "without --client-id"
                                    : "without a lasting session")
                            + ", the broker may drop this runner's jobs when it is killed or"
                            + " offline");
        }
    }

    private void checkWindow(String filter, Terms terms) {
        int window = terms.maxInflight();
        WorkSettings.Jobs jobs = settings.jobs();
        boolean cutsBatches = window < jobs.batch();
        if (!windowAnnounced && window > 0 && (cutsBatches || window < jobs.concurrency())) {
            windowAnnounced = true;
            status.log(
                    ("the group gives a worker %d jobs at a time, so %s; for more, run: rotamq"
                                    + " groups set %s --max-inflight %d")
                            .formatted(
                                    window,
                                    cutsBatches
                                            ? "batches stay below " + jobs.batch()
                                            : "fewer than " + jobs.concurrency() + " run at once",
                                    word(filter),
                                    jobs.window()));
        }
    }

    /** As a shell needs it. */
    static String word(String text) {
        return text.matches("[\\w.-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
