/**
 * What joins nodes: the {@link io.rotamq.core.registry.Registry} on etcd and the {@link
 * io.rotamq.core.link.Link} on gRPC. They decide nothing: whom a message goes to, who owns a
 * session, what is done when a node is lost is the core's business.
 */
@NullMarked
package io.rotamq.cluster;

import org.jspecify.annotations.NullMarked;
