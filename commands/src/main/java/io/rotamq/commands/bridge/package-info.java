/** {@code rotamq bridges}. */
@Internal
@NullMarked
package io.rotamq.commands.bridge;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
