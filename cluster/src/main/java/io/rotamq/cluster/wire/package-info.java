/** The link's binary encoding: frames, the handshake and heartbeats. */
@NullMarked
package io.rotamq.cluster.wire;

import org.jspecify.annotations.NullMarked;
