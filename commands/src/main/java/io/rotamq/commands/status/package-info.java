/** {@code rotamq status} and {@code rotamq cluster}. */
@Internal
@NullMarked
package io.rotamq.commands.status;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
