/**
 * Delayed messages at the leader of their stream: kept as rows by due time, released when due,
 * listed and cancelled.
 */
@Internal
@NullMarked
package io.rotamq.core.stream.delay;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
