/** What operators can see of a client's connections: traffic, refusals, and why one ended. */
@Internal
@NullMarked
package io.rotamq.core.client;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
