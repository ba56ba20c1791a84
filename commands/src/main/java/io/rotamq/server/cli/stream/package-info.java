/** {@code rotamq streams}. */
@Internal
@NullMarked
package io.rotamq.server.cli.stream;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
