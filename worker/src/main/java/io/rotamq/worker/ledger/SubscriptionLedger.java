package io.rotamq.worker.ledger;

import io.rotamq.worker.ledger.Explanation.Anomaly;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One client's record of its subscriptions, which explains each PUBLISH it receives. Report packets
 * in the order they are sent and received. It never looks at payloads. Thread-safe.
 */
public final class SubscriptionLedger {
    private final Map<String, FilterHistory> filters = new LinkedHashMap<>();
    private final CopyClassifier copies;
    private boolean identifiersAvailable;
    private long connectionGeneration;

    /** A ledger that recognises copies among the last 10,000 events. */
    public SubscriptionLedger() {
        this(10_000);
    }

    public SubscriptionLedger(int rememberedEvents) {
        if (rememberedEvents < 1) {
            throw new IllegalArgumentException(
                    "rememberedEvents must be positive, not " + rememberedEvents);
        }
        copies = new CopyClassifier(rememberedEvents);
    }

    /** Records a CONNACK. Without a session, the earlier subscriptions are forgotten. */
    public synchronized void connected(boolean sessionPresent, boolean identifiersAvailable) {
        this.identifiersAvailable = identifiersAvailable;
        connectionGeneration = copies.connected(sessionPresent);
        if (!sessionPresent) {
            filters.clear();
        }
    }

    /** The number of CONNACKs so far. */
    public synchronized long connectionGeneration() {
        return connectionGeneration;
    }

    /**
     * Records one filter of a SUBSCRIBE. Call it before sending: a PUBLISH may precede the SUBACK.
     *
     * @return the pending entry, for {@link #subscribed}
     * @throws IllegalStateException before a CONNACK, or for an identifier that the server does not
     *     support
     */
    public synchronized LedgerEntry subscribing(Subscription subscription) {
        if (connectionGeneration == 0) {
            throw new IllegalStateException("no CONNACK has been recorded");
        }
        if (subscription.identifier() != 0 && !identifiersAvailable) {
            throw new IllegalStateException("the server does not support subscription identifiers");
        }
        return filters.computeIfAbsent(subscription.filter(), FilterHistory::new).add(subscription);
    }

    /** Records a filter's SUBACK reason code. A refusal leaves the previous generation in force. */
    public synchronized void subscribed(LedgerEntry pending, int reasonCode) {
        FilterHistory history = filters.get(pending.subscription().filter());
        if (history != null) {
            history.answer(pending, reasonCode);
        }
    }

    /** Records a successful UNSUBACK. */
    public synchronized void unsubscribed(String filter) {
        FilterHistory history = filters.get(filter);
        if (history != null) {
            history.remove();
        }
    }

    /** The session's entries: up to 32 generations of each filter, oldest first. */
    public synchronized List<LedgerEntry> entries() {
        return filters.values().stream().flatMap(history -> history.entries().stream()).toList();
    }

    /** Records and explains a PUBLISH that carries the application's event {@code eventId}. */
    public synchronized Explanation received(String eventId, String topic, PacketInfo packet) {
        List<FilterHistory> matching = matching(topic);
        List<Integer> identifiers = packet.identifiers();
        if (identifiers.isEmpty()) {
            identifiers =
                    List.of(packet.hidden() ? IdentifierMatching.ANY : IdentifierMatching.NONE);
        }
        Explanation.Copy copy = copies.classify(eventId, packet, identifiers, matching);
        // A resent packet keeps the identifiers that it was first sent with.
        boolean resent = copy == Explanation.Copy.RETRANSMISSION;
        IdentifierMatching assignment = new IdentifierMatching(matching, identifiers, resent);
        if (!assignment.isComplete()) {
            IdentifierMatching withStale = new IdentifierMatching(matching, identifiers, true);
            return new Explanation(
                    withStale.entries(), copy, Set.of(anomaly(matching, packet, withStale)));
        }
        int first = identifiers.getFirst();
        List<LedgerEntry> entries =
                packet.identifiers().isEmpty()
                        ? matching.stream()
                                .flatMap(filter -> Stream.ofNullable(filter.find(first, resent)))
                                .toList()
                        : assignment.entries();
        if (!resent) {
            markSeen(matching, identifiers);
        }
        return new Explanation(entries, copy, Set.of());
    }

    /** The filters that match, with unsubscribed ones last so that they are the last resort. */
    private List<FilterHistory> matching(String topic) {
        String[] levels = topic.split("/", -1);
        return filters.values().stream()
                .filter(history ->
                        history.filter.matches(levels)
                                && history.find(IdentifierMatching.ANY, true) != null)
                .sorted(Comparator.comparing(history -> !history.isSubscribed()))
                .toList();
    }

    private static Anomaly anomaly(
            List<FilterHistory> matching, PacketInfo packet, IdentifierMatching withStale) {
        if (matching.isEmpty()) {
            return Anomaly.NO_SUBSCRIPTION;
        }
        if (withStale.isComplete()) {
            return Anomaly.STALE_IDENTIFIER;
        }
        return packet.identifiers().isEmpty()
                ? Anomaly.MISSING_IDENTIFIER
                : Anomaly.UNKNOWN_IDENTIFIER;
    }

    /** An identifier shows a filter's progress only if no other filter can account for it. */
    private static void markSeen(List<FilterHistory> matching, List<Integer> identifiers) {
        for (int identifier : identifiers) {
            List<FilterHistory> candidates =
                    matching.stream()
                            .filter(filter -> filter.find(identifier, false) != null)
                            .toList();
            if (candidates.size() == Collections.frequency(identifiers, identifier)) {
                candidates.forEach(filter -> filter.seen(identifier));
            }
        }
    }
}
