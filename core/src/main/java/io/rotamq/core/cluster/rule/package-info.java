/**
 * Rules of share groups on which the nodes of a cluster agree. Above the traffic between nodes,
 * which takes part in it by the keys of the registry alone; what a rule says is the server's
 * business.
 */
@NullMarked
package io.rotamq.core.cluster.rule;

import org.jspecify.annotations.NullMarked;
