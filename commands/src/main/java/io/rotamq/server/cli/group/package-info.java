/** {@code rotamq groups} and {@code rotamq sharing}. */
@Internal
@NullMarked
package io.rotamq.server.cli.group;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
