/** Delayed messages for operators: their routes and metrics. */
@Internal
@NullMarked
package io.rotamq.server.delayed;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
