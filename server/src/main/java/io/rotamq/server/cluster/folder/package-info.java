/**
 * The cluster folder: writing it, and the certificates and the etcd that a node derives from it.
 */
@NullMarked
package io.rotamq.server.cluster.folder;

import org.jspecify.annotations.NullMarked;
