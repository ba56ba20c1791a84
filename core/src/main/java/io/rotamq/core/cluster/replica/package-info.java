/** The ports of replication: stream slots and node stores, each with one writer at a time. */
@NullMarked
package io.rotamq.core.cluster.replica;

import org.jspecify.annotations.NullMarked;
