/**
 * Sends a new dead letter to its topic, or to the default stream. {@code core.job.deadletter.queue}
 * reads the stored ones.
 */
@NullMarked
package io.rotamq.core.job.deadletter;

import org.jspecify.annotations.NullMarked;
