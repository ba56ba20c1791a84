/** How much work a group has, and how long its jobs take. */
@Internal
@NullMarked
package io.rotamq.core.workload;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
