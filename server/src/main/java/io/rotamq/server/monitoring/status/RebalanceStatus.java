package io.rotamq.server.monitoring.status;

import org.jspecify.annotations.Nullable;

/**
 * A node's part in its latest rebalance. Other nodes read its JSON form, so only add to it.
 *
 * @param pass the number of that rebalance; 0 if the node has had none since its start
 * @param rate of all nodes together, as the operator wrote it
 * @param before the node's connections at the beginning
 * @param left the clients that it has yet to disconnect
 * @param spared how much of its surplus stays, because only workers would be left to disconnect
 * @param idleMillis since its latest disconnect, or else since the beginning
 */
public record RebalanceStatus(
        long pass,
        @Nullable String rate,
        long before,
        int disconnected,
        int left,
        int spared,
        boolean cancelled,
        long idleMillis) {
    public static final RebalanceStatus NONE = new RebalanceStatus(0, null, 0, 0, 0, 0, false, 0);
}
