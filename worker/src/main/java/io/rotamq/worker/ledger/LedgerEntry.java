package io.rotamq.worker.ledger;

/**
 * One SUBSCRIBE of one filter.
 *
 * @param generation counts the session's SUBSCRIBEs of this filter, from 1
 * @param reasonCode the filter's SUBACK reason code, or -1 before the SUBACK
 */
public record LedgerEntry(Subscription subscription, int generation, State state, int reasonCode) {
    public enum State {
        /** No SUBACK yet. The server may already deliver (MQTT 5 §3.8.4). */
        PENDING,
        ACTIVE,
        REFUSED,
        /** A later SUBSCRIBE of the same filter was granted. */
        REPLACED,
        /** Unsubscribed. The server may still deliver what it had buffered (§3.10.4). */
        REMOVED
    }

    /** The granted QoS, or -1 if the subscription is pending or was refused. */
    public int grantedQos() {
        return reasonCode <= 2 ? reasonCode : -1;
    }

    LedgerEntry withState(State state) {
        return new LedgerEntry(subscription, generation, state, reasonCode);
    }
}
