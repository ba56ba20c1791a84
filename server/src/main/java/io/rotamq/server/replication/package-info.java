/** Wires replication into the broker: its start, its metrics and its admin routes. */
@Internal
@NullMarked
package io.rotamq.server.replication;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
