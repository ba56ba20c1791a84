/** {@code rotamq bridges}. */
@Internal
@NullMarked
package io.rotamq.server.cli.bridge;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
