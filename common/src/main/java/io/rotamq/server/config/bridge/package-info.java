/** The settings of bridges to other brokers. */
@Internal
@NullMarked
package io.rotamq.server.config.bridge;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
