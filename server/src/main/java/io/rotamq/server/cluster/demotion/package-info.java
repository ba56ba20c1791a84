/** Takes the leadership of slots and of etcd away from a node that should not have it. */
@NullMarked
package io.rotamq.server.cluster.demotion;

import org.jspecify.annotations.NullMarked;
