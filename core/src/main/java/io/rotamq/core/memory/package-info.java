/** Frees message memory by evicting from the largest backlogs and session queues of a node. */
@Internal
@NullMarked
package io.rotamq.core.memory;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
