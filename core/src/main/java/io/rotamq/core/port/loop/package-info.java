/**
 * The services of a shard's event loop that every feature uses: time, timers, counters and the
 * journal. No feature can be reached through them.
 */
@NullMarked
package io.rotamq.core.port.loop;

import org.jspecify.annotations.NullMarked;
