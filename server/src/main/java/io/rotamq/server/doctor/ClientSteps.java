package io.rotamq.server.doctor;

import static io.rotamq.server.doctor.UpgradeStep.step;
import static io.rotamq.server.doctor.UpgradeStep.when;

import io.rotamq.config.settings.RetainedSettings;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.core.stream.model.TopicFilters;
import io.rotamq.mqtt.topic.TopicFilter;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The upgrade steps for sessions, plain groups and what clients are answered. */
final class ClientSteps {
    private static final List<String> BACKLOG_LIMITS =
            List.of("backlog.max-messages", "backlog.max-bytes", "backlog.max-lane-messages");
    private static final long WORKERS_EXPIRY = Duration.ofDays(1).toSeconds();

    static final List<UpgradeStep> ALL =
            List.of(
                    step(
                                    "session-queues",
                                    "Have persistent sessions that nobody resumes, or subscribers"
                                            + " that need only the newest messages",
                                    """
                                    Their queues now grow, and the broker ends a session that
                                    outgrows its quota. Delete abandoned sessions, or set
                                    `session.max-expiry`, which the Debian package's file no longer does. To drop the oldest messages instead, set
                                    `session.queue-overflow: drop_oldest`
                                    """)
                            .shownBy(ClientSteps::offlineSubscribers)
                            .orPossiblyIf(ClientSteps::hasDefaultQueues),
                    step(
                                    "full-backlog",
                                    "Count on a plain group to drop its oldest jobs when it is"
                                            + " full",
                                    """
                                    It now refuses its publishers. To drop jobs, set its
                                    `backlog.overflow` to `drop_oldest`
                                    """)
                            .shownBy(ClientSteps::backlogLimits)
                            .orPossiblyIf(ClientSteps::hasDefaultBacklogs),
                    step(
                                    "worker-sessions",
                                    "Stop runners or Java workers for good, or give them a new"
                                            + " client identifier at each start",
                                    """
                                    Their sessions no longer expire after a day. Remove them with
                                    `rotamq clients delete`, or give `--session-expiry 24h`. A stored
                                    session keeps its day until its upgraded worker connects, so start the workers of a plain group within that day
                                    """)
                            .shownBy(node -> node.sessions(ClientSteps::isWorker))
                            .orPossibly(),
                    step(
                                    "control-characters",
                                    "Have clients that put a tab or another control character in a"
                                            + " topic, name or property",
                                    """
                                    They are refused. Correct them, or set `mqtt.control-characters:
                                    allow`. Stored messages are still delivered
                                    """)
                            .shownBy(ClientSteps::namesWithControls)
                            .orPossiblyIf(node -> !writes(node, "mqtt.control-characters")),
                    step(
                            "mqtt-3-refusals",
                            "Have MQTT 3 publishers whose messages the broker refuses",
                            """
                            Unless an access rule denies it, a refused publish at QoS 1 or 2 now
                            closes the connection. Let publishers reconnect and resend. Correct any
                            that uses an invalid topic, since it would resend for ever
                            """),
                    step(
                                    "overlap",
                                    "Have clients with overlapping subscriptions that each have an"
                                            + " identifier",
                                    """
                                    They get a copy for each subscription. For one copy with all
                                    identifiers, set `subscriptions.overlap: merge`
                                    """)
                            .shownBy(ClientSteps::overlappingSubscribers)
                            .orPossiblyIf(node -> !writes(node, "subscriptions.overlap")),
                    step(
                                    "retained-limit",
                                    "Are near `retained.max-messages` or `retained.max-bytes`",
                                    """
                                    At the limit, retained publishes at QoS 1 and 2 are refused, and
                                    so is a CONNECT with such a will. Raise the limit, or delete
                                    retained messages
                                    """)
                            .shownBy(ClientSteps::retainedNearLimit));

    private ClientSteps() {}

    private static boolean writes(Installation node, String key) {
        return node.settings().isWritten(key);
    }

    private static boolean hasDefaultQueues(Installation node) {
        return node.settings().shown("session.queue-overflow").equals("auto");
    }

    private static boolean hasDefaultBacklogs(Installation node) {
        return List.of("auto", "slow").contains(node.settings().shown("sharing.backlog.overflow"));
    }

    private static Stream<String> offlineSubscribers(Installation node) {
        return node.sessions(session ->
                hasDefaultQueues(node)
                        && session.isOffline()
                        && session.subscriptions().stream()
                                .anyMatch(SubscriptionRecord::queuesNonShared));
    }

    /** Whoever wrote a limit without a policy got the dropping of the oldest jobs. */
    private static Stream<String> backlogLimits(Installation node) {
        if (!hasDefaultBacklogs(node)) {
            return Stream.empty();
        }
        WrittenSettings settings = node.settings();
        Stream<String> ofAll =
                BACKLOG_LIMITS.stream().flatMap(key -> settings.written("sharing." + key));
        Stream<String> ofFile =
                settings.entries("sharing.rules")
                        .filter(rule -> BACKLOG_LIMITS.stream().anyMatch(rule::has))
                        .filter(rule -> !rule.has("backlog.overflow"))
                        .map(WrittenSettings.Entry::describe);
        Stream<String> stored =
                node.stored().sharingRules.stream()
                        .filter(ClientSteps::limitsWithoutPolicy)
                        .map(rule -> "the sharing rule for " + rule.share().pattern());
        return Stream.concat(ofAll, Stream.concat(ofFile, stored));
    }

    private static boolean limitsWithoutPolicy(SharingRule rule) {
        return BACKLOG_LIMITS.stream().anyMatch(rule.texts()::containsKey)
                && !rule.texts().containsKey("backlog.overflow");
    }

    private static boolean isWorker(StoredState.Session session) {
        return session.record().expiry() == WORKERS_EXPIRY
                && session.subscriptions().stream().anyMatch(each -> each.filter().isShared());
    }

    private static Stream<String> namesWithControls(Installation node) {
        if (writes(node, "mqtt.control-characters")) {
            return Stream.empty();
        }
        return Stream.concat(
                node.stored().retainedWithControls.stream()
                        .map(topic -> "the retained message of " + topic),
                node.sessions(ClientSteps::hasControls));
    }

    private static boolean hasControls(StoredState.Session session) {
        return StoredState.hasControls(session.record().clientId())
                || session.subscriptions().stream()
                        .anyMatch(each -> StoredState.hasControls(each.filter().toString()));
    }

    private static Stream<String> overlappingSubscribers(Installation node) {
        return node.sessions(
                session -> !writes(node, "subscriptions.overlap") && overlaps(session));
    }

    private static boolean overlaps(StoredState.Session session) {
        List<TopicFilter> filters =
                session.subscriptions().stream()
                        .filter(each -> each.identifier() != 0 && !each.filter().isShared())
                        .map(each -> each.filter().filter())
                        .toList();
        for (int i = 0; i < filters.size(); i++) {
            TopicFilter one = filters.get(i);
            if (filters.stream().limit(i).anyMatch(other -> TopicFilters.overlap(one, other))) {
                return true;
            }
        }
        return false;
    }

    /** From half of a limit, because a message takes more of the heap than of the store. */
    private static Stream<String> retainedNearLimit(Installation node) {
        StoredState stored = node.stored();
        WrittenSettings settings = node.settings();
        return when(
                stored.retainedMessages > settings.get(RetainedSettings.MAX_MESSAGES) / 2
                        || stored.retainedBytes > settings.get(RetainedSettings.MAX_BYTES) / 2,
                "%d retained messages of %d KiB"
                        .formatted(stored.retainedMessages, stored.retainedBytes >> 10));
    }
}
