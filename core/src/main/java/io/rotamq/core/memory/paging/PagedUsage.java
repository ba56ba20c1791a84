package io.rotamq.core.memory.paging;

/**
 * What one queue has on disk.
 *
 * @param quota the bytes at which it counts as full; 0 while it is all in memory
 */
public record PagedUsage(long messages, long bytes, long quota) {
    public static final PagedUsage NONE = new PagedUsage(0, 0, 0);
}
