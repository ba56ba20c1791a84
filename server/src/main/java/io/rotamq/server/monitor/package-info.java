/** Samples what this node uses of its machine, and which other nodes are down. */
@NullMarked
package io.rotamq.server.monitor;

import org.jspecify.annotations.NullMarked;
