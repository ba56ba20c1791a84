/** Reloads the configuration of a running broker on SIGHUP. */
@Internal
@NullMarked
package io.rotamq.server.reload;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
