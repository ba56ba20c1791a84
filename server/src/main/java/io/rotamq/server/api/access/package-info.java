/** Who may use the admin port: tokens, the guard without them, and TLS. */
@Internal
@NullMarked
package io.rotamq.server.api.access;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
