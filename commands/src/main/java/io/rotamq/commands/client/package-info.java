/** {@code rotamq clients}. */
@Internal
@NullMarked
package io.rotamq.commands.client;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
