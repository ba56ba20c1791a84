/** Retained messages: their limits, expiry, versions and replication between nodes. */
@Internal
@NullMarked
package io.rotamq.core.retained;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
