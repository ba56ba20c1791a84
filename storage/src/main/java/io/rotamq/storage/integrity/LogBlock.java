package io.rotamq.storage.integrity;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/** One block of RocksDB's log format, in which manifests and write-ahead logs are written. */
final class LogBlock {
    static final int SIZE = 32 << 10;

    /** A record is a checksum (4 bytes), a length (2), a type (1) and the payload. */
    private static final int HEADER = 7;

    static final int TYPE_AT = 6;
    private static final int LENGTH_AT = 4;
    private static final int CHECKSUM_MASK = 0xA282_EAD8;

    private final ByteBuffer bytes;

    LogBlock(byte[] bytes) {
        this.bytes = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** The offset at which the intact records from the block's start end. */
    int intactEnd() {
        int end = 0;
        while (isRecord(end)) {
            end += HEADER + bytes.getChar(end + LENGTH_AT);
        }
        return end;
    }

    boolean isRecord(int at) {
        int room = bytes.limit() - at - HEADER;
        if (room < 0 || bytes.getChar(at + LENGTH_AT) > room) {
            return false;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.slice(at + TYPE_AT, 1 + bytes.getChar(at + LENGTH_AT)));
        return Integer.rotateRight((int) checksum.getValue(), 15) + CHECKSUM_MASK
                == bytes.getInt(at);
    }
}
