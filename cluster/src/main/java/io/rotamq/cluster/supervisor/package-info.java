/** Runs etcd as a child of each listed peer, and keeps its membership and its database in order. */
@Internal
@NullMarked
package io.rotamq.cluster.supervisor;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
