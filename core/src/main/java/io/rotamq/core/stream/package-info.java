/**
 * Streams as the rest of the broker sees them: declaring them, capturing publishes, and running
 * this node's partitions.
 */
@NullMarked
package io.rotamq.core.stream;

import org.jspecify.annotations.NullMarked;
