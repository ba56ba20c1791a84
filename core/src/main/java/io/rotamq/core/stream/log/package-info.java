/**
 * The partitions of a stream on the {@code Log} port: appending, cached reading, searching and
 * retention, and the queue that orders such operations.
 */
@Internal
@NullMarked
package io.rotamq.core.stream.log;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
