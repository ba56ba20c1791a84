package io.rotamq.worker.ledger;

import java.util.List;
import java.util.Set;

/**
 * The ledger's account of one PUBLISH.
 *
 * @param subscriptions one per explained identifier; for a packet without identifiers, all that can
 *     have caused it
 * @param anomalies empty if the subscriptions explain the packet
 */
public record Explanation(List<LedgerEntry> subscriptions, Copy copy, Set<Anomaly> anomalies) {
    /** How a PUBLISH relates to earlier ones with the same event id. */
    public enum Copy {
        FIRST,
        /** Caused by a subscription that no earlier copy accounts for. */
        OVERLAP,
        /** An earlier copy's packet id, with DUP, on a later connection of the same session. */
        RETRANSMISSION,
        /** Neither of these; for example, the publisher sent the event twice. */
        UNEXPLAINED,
        /** Possibly a retransmission, but the client library hides the packet id and DUP. */
        INDETERMINATE
    }

    public enum Anomaly {
        /** No filter matches the topic. */
        NO_SUBSCRIPTION,
        /**
         * Every matching subscription has an identifier, but the packet has none [MQTT-3.3.4-3].
         */
        MISSING_IDENTIFIER,
        /** No matching subscription has this identifier, or fewer than the packet repeats. */
        UNKNOWN_IDENTIFIER,
        /** A replaced identifier returned after its successor had been seen. */
        STALE_IDENTIFIER
    }
}
