/** {@code rotamq status}: what needs attention, and the figures of all nodes. */
@Internal
@NullMarked
package io.rotamq.server.cli.status;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
