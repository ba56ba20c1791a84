/**
 * What runs a node in a cluster: its {@code folder}, the {@code digest} of its files, {@code
 * replication}, the {@code demotion} of a node that should not lead, the {@code adoption} of a lost
 * one, and moving clients by {@code drain} and {@code rebalance}.
 */
@NullMarked
package io.rotamq.server.cluster;

import org.jspecify.annotations.NullMarked;
