/**
 * The broker's logic: sessions, shared subscriptions, dispatch and backlogs. This package composes
 * them into a {@link io.rotamq.core.Node} and its shards. The core has no threads, clocks, sockets
 * or files, so that a simulator can run it step by step from a seed; all I/O goes through the
 * interfaces of {@link io.rotamq.core.port}.
 */
@NullMarked
package io.rotamq.core;

import org.jspecify.annotations.NullMarked;
