/** The command for delayed messages. */
@Internal
@NullMarked
package io.rotamq.server.cli.delayed;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
