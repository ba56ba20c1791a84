/**
 * Frees message memory by evicting from the largest backlogs and session queues of a node.
 *
 * <p>Beneath it are the limits ({@code budget}), and the queues that move to disk ({@code paging}).
 */
@NullMarked
package io.rotamq.core.memory;

import org.jspecify.annotations.NullMarked;
