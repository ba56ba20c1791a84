/**
 * The listening socket of Ratis' gRPC server, and what it allows a connection that is no peer's.
 */
@NullMarked
package io.rotamq.replication.raft.listener;

import org.jspecify.annotations.NullMarked;
