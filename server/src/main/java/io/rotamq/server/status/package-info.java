/** What the broker reports about itself: its phase, storage health and cluster membership. */
@Internal
@NullMarked
package io.rotamq.server.status;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
