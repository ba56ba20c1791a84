/** Runs the bridges to other brokers on one thread of their own, and reports on them. */
@Internal
@NullMarked
package io.rotamq.bridge;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
