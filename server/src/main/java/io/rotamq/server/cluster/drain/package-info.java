/** Moves a node's clients to the other nodes at a set pace, as before a restart. */
@NullMarked
package io.rotamq.server.cluster.drain;

import org.jspecify.annotations.NullMarked;
