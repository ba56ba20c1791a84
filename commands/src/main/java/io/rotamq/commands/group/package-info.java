/** {@code rotamq groups} and {@code rotamq sharing}. */
@Internal
@NullMarked
package io.rotamq.commands.group;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
