/** Takes the leadership of slots and of etcd away from a node that should not have it. */
@Internal
@NullMarked
package io.rotamq.server.demotion;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
