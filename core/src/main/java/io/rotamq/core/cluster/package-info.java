/**
 * What one node knows of the others and decides with it: who is there, what they subscribe, which
 * member of a group lives where, who owns a session. Facts that change slowly lie in a {@link
 * io.rotamq.core.registry.Registry}; messages go over a {@link io.rotamq.core.link.Link}. Both are
 * ports: the decisions are made here, so that several nodes can run under a simulated registry and
 * a simulated link.
 */
@NullMarked
package io.rotamq.core.cluster;

import org.jspecify.annotations.NullMarked;
