/** The command for delayed messages. */
@Internal
@NullMarked
package io.rotamq.commands.delayed;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
