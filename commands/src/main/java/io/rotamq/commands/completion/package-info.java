/** Shell completion of commands, options, settings, and the names that a broker has. */
@Internal
@NullMarked
package io.rotamq.commands.completion;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
