/**
 * The cluster folder: writing it, and the certificates and the etcd that a node derives from it.
 */
@Internal
@NullMarked
package io.rotamq.server.folder;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
