/** Which node owns the key queues of a group, and how queues and backlogs move to another node. */
@Internal
@NullMarked
package io.rotamq.core.cluster.ownership;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
