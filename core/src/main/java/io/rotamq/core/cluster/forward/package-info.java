/** Forwards messages between nodes: sending, receiving, answers, credit and redelivery. */
@Internal
@NullMarked
package io.rotamq.core.cluster.forward;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
