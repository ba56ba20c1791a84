/**
 * Connects a node to its cluster. {@link io.rotamq.core.cluster.Cluster} and {@link
 * io.rotamq.core.cluster.ClusterShard} compose the subpackages (membership, forwarding and key
 * queue ownership) and feed them registry changes and link frames. Slowly changing metadata is in
 * the {@link io.rotamq.core.registry.Registry}; messages travel over the {@link
 * io.rotamq.core.link.Link}. Both are ports, so that a whole cluster can run in a simulation.
 */
@NullMarked
package io.rotamq.core.cluster;

import org.jspecify.annotations.NullMarked;
