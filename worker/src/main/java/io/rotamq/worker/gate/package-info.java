/** The ordering gate: applies each device's records once and in sequence. It starts no threads. */
@NullMarked
package io.rotamq.worker.gate;

import org.jspecify.annotations.NullMarked;
