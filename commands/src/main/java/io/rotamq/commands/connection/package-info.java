/** How a command reaches a broker: addresses, saved contexts, and waiting for an answer. */
@Internal
@NullMarked
package io.rotamq.commands.connection;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
