/**
 * Dead letters for operators: listing, searching, redriving and discarding them over all
 * partitions.
 */
@Internal
@NullMarked
package io.rotamq.api.deadletter;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
