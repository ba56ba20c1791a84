/**
 * Delayed messages at the leader of their stream: kept as rows by due time, released when due,
 * listed and cancelled.
 */
@NullMarked
package io.rotamq.core.stream.delay;

import org.jspecify.annotations.NullMarked;
