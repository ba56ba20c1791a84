/** Frees message memory by evicting from the largest backlogs and session queues of a node. */
@NullMarked
package io.rotamq.core.memory;

import org.jspecify.annotations.NullMarked;
