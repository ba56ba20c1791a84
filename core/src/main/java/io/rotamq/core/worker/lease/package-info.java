/**
 * Leases, under which a worker keeps its jobs without a connection: what its node knows of them,
 * what a partition stores, and what the two tell each other.
 */
@NullMarked
package io.rotamq.core.worker.lease;

import org.jspecify.annotations.NullMarked;
