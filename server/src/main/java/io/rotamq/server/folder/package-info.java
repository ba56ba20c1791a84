/**
 * The cluster folder: writing it, and the certificates and the etcd that a node derives from it.
 */
@NullMarked
package io.rotamq.server.folder;

import org.jspecify.annotations.NullMarked;
