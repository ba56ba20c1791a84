/** The broker's time, which a jump of the system clock does not move. */
@NullMarked
package io.rotamq.server.node.clock;

import org.jspecify.annotations.NullMarked;
