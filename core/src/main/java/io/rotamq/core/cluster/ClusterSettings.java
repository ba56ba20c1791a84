package io.rotamq.core.cluster;

import io.rotamq.core.cluster.forward.ForwardSettings;

/**
 * Time-outs (in milliseconds) and limits for communication with peers.
 *
 * @param answerTimeout after this time an unanswered forwarded message is in doubt
 * @param ackWait the longest that a publisher's acknowledgement waits for peers
 * @param peerWait how long messages for non-shared subscribers of an unreachable peer are queued
 * @param agreementWait the longest that SUBACK or UNSUBACK waits for the registry and the other
 *     nodes
 * @param takeoverWait the longest that CONNECT waits for a session to migrate from a peer
 * @param peerBytes limit on the bytes queued for the non-shared subscribers of one peer
 * @param replicated whether the store is replicated, so that another node can adopt it
 */
public record ClusterSettings(
        long answerTimeout,
        long ackWait,
        long peerWait,
        long agreementWait,
        long takeoverWait,
        long peerBytes,
        boolean replicated) {
    public static final ClusterSettings DEFAULTS =
            new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 64L << 20);

    /** Without replication. */
    public ClusterSettings(
            long answerTimeout,
            long ackWait,
            long peerWait,
            long agreementWait,
            long takeoverWait,
            long peerBytes) {
        this(answerTimeout, ackWait, peerWait, agreementWait, takeoverWait, peerBytes, false);
    }

    ForwardSettings forwarding() {
        return new ForwardSettings(answerTimeout, peerWait, peerBytes);
    }

    public ClusterSettings withReplication() {
        return new ClusterSettings(
                answerTimeout, ackWait, peerWait, agreementWait, takeoverWait, peerBytes, true);
    }
}
