/** Evens out the nodes' clients by disconnecting the surplus of the fullest, as after restarts. */
@NullMarked
package io.rotamq.server.cluster.rebalance;

import org.jspecify.annotations.NullMarked;
