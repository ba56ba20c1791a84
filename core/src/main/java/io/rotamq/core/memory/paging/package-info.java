/**
 * Keeps the long queues of persistent sessions and groups on disk, and only their ends in memory.
 */
@NullMarked
package io.rotamq.core.memory.paging;

import org.jspecify.annotations.NullMarked;
