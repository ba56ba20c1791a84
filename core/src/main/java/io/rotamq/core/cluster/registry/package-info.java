/**
 * The cluster's shared metadata: the registry port, its keys and values, and the writing of this
 * node's records.
 */
@NullMarked
package io.rotamq.core.cluster.registry;

import org.jspecify.annotations.NullMarked;
