/** The etcd client behind the registry: sessions, leases, batched writes and the watch. */
@Internal
@NullMarked
package io.rotamq.cluster.etcd;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
