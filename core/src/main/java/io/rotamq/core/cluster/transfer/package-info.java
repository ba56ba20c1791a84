/**
 * What a node with one replica has stored about other nodes: which of them have stores, and the
 * transfers that the previous release has left unfinished.
 */
@NullMarked
package io.rotamq.core.cluster.transfer;

import org.jspecify.annotations.NullMarked;
