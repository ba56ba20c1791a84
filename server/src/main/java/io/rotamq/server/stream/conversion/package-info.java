/**
 * Translates the options of a plain group into those of a durable one, when it is converted or
 * updated.
 */
@Internal
@NullMarked
package io.rotamq.server.stream.conversion;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
