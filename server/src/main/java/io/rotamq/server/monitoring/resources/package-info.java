/** Samples what this node uses of its machine, and which other nodes are down. */
@NullMarked
package io.rotamq.server.monitoring.resources;

import org.jspecify.annotations.NullMarked;
