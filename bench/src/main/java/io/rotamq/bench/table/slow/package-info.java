/** The tables of what a slow node, or a node's restart, costs the clients of the other nodes. */
@NullMarked
package io.rotamq.bench.table.slow;

import org.jspecify.annotations.NullMarked;
