/** Lowers the CPU time and resident memory of a broker that is not saturated. */
@NullMarked
package io.rotamq.server.node.tuning;

import org.jspecify.annotations.NullMarked;
