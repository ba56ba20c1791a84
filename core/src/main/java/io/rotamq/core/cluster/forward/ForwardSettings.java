package io.rotamq.core.cluster.forward;

/**
 * The cluster settings that forwarding uses. Times are in milliseconds.
 *
 * @param answerTimeout after this time an unanswered message is in doubt
 * @param peerWait how long messages for an unreachable peer are queued
 * @param peerBytes limit on the bytes queued for the non-shared subscribers of one peer
 */
public record ForwardSettings(long answerTimeout, long peerWait, long peerBytes) {}
