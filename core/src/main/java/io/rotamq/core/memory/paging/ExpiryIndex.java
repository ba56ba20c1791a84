package io.rotamq.core.memory.paging;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Where in a segment messages expire, and when the first of each part does. It has one entry per
 * block, so a search for expired messages reads only blocks that have some. Kept in memory, and
 * owned by the segment's shard.
 */
final class ExpiryIndex {
    private final NavigableMap<Long, Block> blocks = new TreeMap<>();

    /**
     * A range of offsets.
     *
     * @param to exclusive
     * @param deadline no message in it expires earlier
     */
    record Block(long from, long to, long deadline) {}

    /** Adds a range, to the block before it if that stays within {@code blockBytes}. */
    void add(Block range, long blockBytes) {
        Map.Entry<Long, Block> before = blocks.floorEntry(range.from());
        long from =
                before != null && range.to() - before.getKey() <= blockBytes
                        ? before.getKey()
                        : range.from();
        blocks.merge(
                from,
                range,
                (block, more) ->
                        new Block(
                                block.from(),
                                Math.max(block.to(), more.to()),
                                Math.min(block.deadline(), more.deadline())));
    }

    /** Removes and returns the first block from that offset on that is due; null if none is. */
    @Nullable Block takeDue(long offset, long now) {
        for (Block block : blocks.tailMap(offset, true).values()) {
            if (block.deadline() <= now) {
                return blocks.remove(block.from());
            }
        }
        return null;
    }

    /** Forgets the blocks that end at or before that offset. */
    void trim(long offset) {
        while (!blocks.isEmpty() && blocks.firstEntry().getValue().to() <= offset) {
            blocks.pollFirstEntry();
        }
    }

    long earliest() {
        return blocks.values().stream().mapToLong(Block::deadline).min().orElse(Long.MAX_VALUE);
    }
}
