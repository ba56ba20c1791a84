/** Evens out the nodes' clients by disconnecting the surplus of the fullest, as after restarts. */
@Internal
@NullMarked
package io.rotamq.server.rebalance;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
