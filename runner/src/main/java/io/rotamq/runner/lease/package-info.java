/**
 * The worker's side of a lease: heartbeats, the deadline, and results that are kept until the
 * broker has saved them. It knows jobs only by their names, and {@code
 * docs/reference/settlement.md} has the protocol.
 */
@NullMarked
package io.rotamq.runner.lease;

import org.jspecify.annotations.NullMarked;
