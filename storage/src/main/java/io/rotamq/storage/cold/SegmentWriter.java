package io.rotamq.storage.cold;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Builds the object of a segment: blocks, then their index. A block is a run of records, each after
 * its length (4 bytes). The index has the first offset (8), position (4) and length (4) of each
 * block, then the segment's id (8), its own position (4) and {@link #MAGIC}. Each block and the
 * index end in a CRC-32C, so that every ranged read can be verified.
 */
final class SegmentWriter {
    /** "RMC1": names the format and its version. */
    static final int MAGIC = 0x524D4331;

    static final int BLOCK_BYTES = 512 << 10;
    static final int INDEX_ENTRY_BYTES = 16;
    static final int TRAILER_BYTES = 20;

    private final List<Block> blocks = new ArrayList<>();
    private final List<byte[]> records = new ArrayList<>();
    private final long first;
    private long end;
    private int sealedBytes;
    private int openBytes;

    private record Block(long first, int position, ByteBuffer content) {}

    /** A complete object and its manifest entry. */
    record Sealed(Segment segment, byte[] content) {}

    SegmentWriter(long first) {
        this.first = first;
        this.end = first;
    }

    long end() {
        return end;
    }

    int bytes() {
        return sealedBytes + openBytes;
    }

    void add(byte[] record) {
        records.add(record);
        openBytes += Integer.BYTES + record.length;
        end++;
        if (openBytes >= BLOCK_BYTES) {
            sealBlock();
        }
    }

    private void sealBlock() {
        ByteBuffer out = ByteBuffer.allocate(openBytes + Integer.BYTES);
        records.forEach(record -> out.putInt(record.length).put(record));
        out.putInt(checksum(out.array(), 0, openBytes));
        blocks.add(new Block(end - records.size(), sealedBytes, out.flip()));
        sealedBytes += out.limit();
        openBytes = 0;
        records.clear();
    }

    Sealed seal(String log, long id) {
        if (!records.isEmpty()) {
            sealBlock();
        }
        ByteBuffer out =
                ByteBuffer.allocate(
                        sealedBytes + blocks.size() * INDEX_ENTRY_BYTES + TRAILER_BYTES);
        blocks.forEach(block -> out.put(block.content()));
        for (Block block : blocks) {
            out.putLong(block.first()).putInt(block.position()).putInt(block.content().limit());
        }
        out.putLong(id).putInt(sealedBytes).putInt(MAGIC);
        out.putInt(checksum(out.array(), sealedBytes, out.position() - sealedBytes));
        return new Sealed(new Segment(log, first, end, id, sealedBytes, out.limit()), out.array());
    }

    static int checksum(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }
}
