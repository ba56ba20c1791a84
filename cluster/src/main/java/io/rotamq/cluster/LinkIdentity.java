package io.rotamq.cluster;

/**
 * This node's identity in the link's handshake.
 *
 * @param cluster the cluster's name; nodes of other clusters are refused
 * @param node the node's name
 * @param incarnation identifies this process of the node, as in its registration
 */
public record LinkIdentity(String cluster, String node, long incarnation) {}
