package io.rotamq.core.stream.log;

import io.rotamq.core.stream.model.StreamRecord;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recently appended or read records of all partitions of one shard, in blocks of consecutive
 * offsets. The least recently used block is evicted first. Owned by that shard.
 */
public final class RecordCache {
    private static final int BLOCK = 128;
    private static final int BLOCK_OVERHEAD = 128 + 4 * BLOCK;
    private static final int RECORD_OVERHEAD = 20;

    private final LinkedHashMap<BlockId, Block> blocks = new LinkedHashMap<>(16, 0.75f, true);
    private final long capacity;
    private long bytes;

    /** Spares sequential access the look-up. */
    private @Nullable Block recent;

    private record BlockId(Partition partition, long number) {}

    private static final class Block {
        final BlockId id;
        final byte[] @Nullable [] records = new byte[BLOCK][];
        long bytes = BLOCK_OVERHEAD;

        Block(BlockId id) {
            this.id = id;
        }
    }

    /**
     * @param capacity in bytes; exceeded by at most the latest {@link #put}
     */
    public RecordCache(long capacity) {
        this.capacity = capacity;
    }

    long capacity() {
        return capacity;
    }

    byte @Nullable [] get(Partition partition, long offset) {
        Block block = find(partition, offset / BLOCK);
        return block == null ? null : block.records[(int) (offset % BLOCK)];
    }

    /** Evicts first, so that whoever asked for these records finds them, however large they are. */
    void put(Partition partition, long first, List<byte[]> records) {
        makeRoom();
        long offset = first;
        for (byte[] record : records) {
            put(partition, offset++, record);
        }
    }

    /** The same for records whose offsets are not consecutive. */
    void put(Partition partition, List<StreamRecord> records) {
        makeRoom();
        records.forEach(record -> put(partition, record.offset(), record.encoded()));
    }

    private void makeRoom() {
        while (bytes > capacity) {
            bytes -= blocks.pollFirstEntry().getValue().bytes;
            recent = null;
        }
    }

    private void put(Partition partition, long offset, byte[] record) {
        Block block = find(partition, offset / BLOCK);
        if (block == null) {
            block = new Block(new BlockId(partition, offset / BLOCK));
            blocks.put(block.id, block);
            bytes += block.bytes;
        }
        int slot = (int) (offset % BLOCK);
        if (block.records[slot] == null) {
            block.records[slot] = record;
            block.bytes += RECORD_OVERHEAD + record.length;
            bytes += RECORD_OVERHEAD + record.length;
        }
    }

    /** Drops the blocks from that of {@code from} to before that of {@code to}. */
    void evict(Partition partition, long from, long to) {
        long last = to / BLOCK;
        // After a long jump the rest is left to age out.
        for (long number = Math.max(from / BLOCK, last - 1_024); number < last; number++) {
            Block block = blocks.remove(new BlockId(partition, number));
            bytes -= block == null ? 0 : block.bytes;
            recent = null;
        }
    }

    private @Nullable Block find(Partition partition, long number) {
        Block block = recent;
        if (block == null || block.id.number() != number || block.id.partition() != partition) {
            block = blocks.get(new BlockId(partition, number));
            recent = block;
        }
        return block;
    }
}
