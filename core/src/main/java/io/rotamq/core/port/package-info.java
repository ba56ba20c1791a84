/**
 * The ports that the server or the simulator implements for the core, with the core's settings and
 * counters. They contain no broker logic, so every layer of the core may depend on them.
 */
@NullMarked
package io.rotamq.core.port;

import org.jspecify.annotations.NullMarked;
