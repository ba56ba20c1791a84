/** The records that replication keeps in etcd, and which node should hold and lead which group. */
@NullMarked
package io.rotamq.replication.placement;

import org.jspecify.annotations.NullMarked;
