/** Deliveries from the leaders of a stream's partitions to consumers on any node. */
@Internal
@NullMarked
package io.rotamq.core.stream.remote;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
