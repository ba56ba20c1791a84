/** Runs etcd as a child of each listed peer, and keeps its membership and its database in order. */
@NullMarked
package io.rotamq.cluster.supervisor;

import org.jspecify.annotations.NullMarked;
