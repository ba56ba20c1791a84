/** The records that replication keeps in etcd, and which node should hold and lead which group. */
@Internal
@NullMarked
package io.rotamq.replication.placement;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
