package io.rotamq.server.cluster.rebalance;

/**
 * Gives a node its part in a rebalance, or cancels it. Other nodes read its JSON form, so only add
 * to it.
 *
 * @param pass one more than the latest that any node knows, so two requests at the same moment
 *     choose the same number, and each node obeys only the first
 * @param before the node's connections, as the plan has counted them
 * @param rate of all nodes together, as the operator wrote it
 * @param perSecond this node's part of that rate
 */
record RebalanceOrder(
        boolean cancel, long pass, long before, int surplus, String rate, double perSecond) {
    static final RebalanceOrder CANCEL = new RebalanceOrder(true, 0, 0, 0, "", 0);
}
