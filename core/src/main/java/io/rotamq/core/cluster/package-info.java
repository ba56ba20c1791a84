/**
 * Connects a node to its cluster. {@link io.rotamq.core.cluster.Cluster} and {@link
 * io.rotamq.core.cluster.ClusterShard} compose {@code membership}, {@code forward} and {@code
 * ownership}, and feed them registry changes and link frames. Sessions move in {@code migration},
 * and those of a lost node in {@code adoption}.
 *
 * <p>Slowly changing metadata is in the {@link io.rotamq.core.cluster.registry.Registry}; messages
 * travel over the {@link io.rotamq.core.cluster.link.Link}. Both are ports, as are those in {@code
 * replica}, so that a whole cluster can run in a simulation.
 */
@NullMarked
package io.rotamq.core.cluster;

import org.jspecify.annotations.NullMarked;
