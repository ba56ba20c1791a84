/** Serves the web dashboard, whose source is in the resource directory {@code dashboard}. */
@Internal
@NullMarked
package io.rotamq.server.dashboard;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
