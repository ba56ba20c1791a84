/**
 * The cluster's adapters and their settings: the {@link io.rotamq.core.cluster.registry.Registry}
 * on etcd and the {@link io.rotamq.core.cluster.link.Link} on gRPC. This package holds their public
 * types and the link's streams; the etcd client, the wire encoding and TLS are in subpackages. The
 * adapters only transport data; routing, session ownership and failure handling are decided in the
 * core.
 */
@NullMarked
package io.rotamq.cluster;

import org.jspecify.annotations.NullMarked;
