/** Who a client is, and what it asks to do: its login, its certificate and the reserved names. */
@Internal
@NullMarked
package io.rotamq.core.access;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
