/** The broker's time, which a jump of the system clock does not move. */
@Internal
@NullMarked
package io.rotamq.server.clock;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
