/** The commands that use a running broker's admin port, and their tokens. */
@Internal
@NullMarked
package io.rotamq.server.cli.remote;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
