/** Wires replication into the broker: its start, its metrics and its admin routes. */
@NullMarked
package io.rotamq.server.cluster.replication;

import org.jspecify.annotations.NullMarked;
