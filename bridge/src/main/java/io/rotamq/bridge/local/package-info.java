/** A bridge as a client of its own node, whose persistent session is its queue. */
@NullMarked
package io.rotamq.bridge.local;

import org.jspecify.annotations.NullMarked;
