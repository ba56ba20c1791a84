/** Lowers the CPU time and resident memory of a broker that is not saturated. */
@Internal
@NullMarked
package io.rotamq.server.tuning;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
