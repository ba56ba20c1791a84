/** The etcd client behind the registry: sessions, leases, batched writes and the watch. */
@NullMarked
package io.rotamq.cluster.etcd;

import org.jspecify.annotations.NullMarked;
