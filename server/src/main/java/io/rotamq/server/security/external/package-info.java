/** Access decisions from outside the broker: HTTP hooks, and the rules that come with a login. */
@Internal
@NullMarked
package io.rotamq.server.security.external;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
