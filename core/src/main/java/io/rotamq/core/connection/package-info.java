/**
 * The MQTT state machine of a connection; start at {@link
 * io.rotamq.core.connection.ClientConnection}.
 */
@Internal
@NullMarked
package io.rotamq.core.connection;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
