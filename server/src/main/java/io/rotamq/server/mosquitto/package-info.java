/** Translates Mosquitto's configuration, password and ACL files without widening access. */
@Internal
@NullMarked
package io.rotamq.server.mosquitto;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
