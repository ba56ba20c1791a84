/** The settings of bridges to other brokers. */
@Internal
@NullMarked
package io.rotamq.config.bridge;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
