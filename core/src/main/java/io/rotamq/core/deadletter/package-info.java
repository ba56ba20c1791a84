/**
 * Sends a new dead letter to its topic, or to the default stream. {@code core.stream.deadletter}
 * reads the stored ones.
 */
@NullMarked
package io.rotamq.core.deadletter;

import org.jspecify.annotations.NullMarked;
