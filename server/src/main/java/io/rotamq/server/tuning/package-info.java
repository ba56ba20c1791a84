/** Lowers the CPU time and resident memory of a broker that is not saturated. */
@NullMarked
package io.rotamq.server.tuning;

import org.jspecify.annotations.NullMarked;
