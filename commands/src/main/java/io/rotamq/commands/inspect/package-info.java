/** Commands that inspect a broker: {@code explain}, {@code trace} and {@code openapi}. */
@Internal
@NullMarked
package io.rotamq.commands.inspect;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
