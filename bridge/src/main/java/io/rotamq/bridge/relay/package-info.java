/**
 * One direction of a bridge: order, windows, retries and loops. It has no threads, clocks or I/O.
 */
@NullMarked
package io.rotamq.bridge.relay;

import org.jspecify.annotations.NullMarked;
