/** The protocol between nodes: frames, their ids, and the port that carries them. */
@NullMarked
package io.rotamq.core.cluster.link;

import org.jspecify.annotations.NullMarked;
