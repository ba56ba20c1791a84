/** {@code rotamq streams}. */
@Internal
@NullMarked
package io.rotamq.commands.stream;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
