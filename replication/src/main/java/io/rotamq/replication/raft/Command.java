package io.rotamq.replication.raft;

import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * An entry of the Raft log.
 *
 * @param writer random; tells apart two writers that chose the same epoch
 * @param sequence 0 for the command that fences earlier epochs, then without gaps
 */
record Command(byte type, long epoch, long writer, long sequence, ByteString payload) {
    /** The payload is the code of a {@link StorePhase}. */
    static final byte PHASE = 1;

    /** The payload is a leading chunk of a RocksDB write batch. */
    static final byte CHUNK = 2;

    /** The payload is a write batch, or its last chunk. */
    static final byte WRITE = 3;

    static final int MAX_PAYLOAD = RatisOptions.MAX_ENTRY - 4096;

    /** Replicas ignore it, because no writer has epoch 0. */
    static final Command NO_OP = new Command(WRITE, 0, 0, 0, ByteString.EMPTY);

    private static final int HEADER = 1 + 3 * Long.BYTES;

    ByteString encode() {
        ByteBuffer header =
                ByteBuffer.allocate(HEADER)
                        .put(type)
                        .putLong(epoch)
                        .putLong(writer)
                        .putLong(sequence);
        return UnsafeByteOperations.unsafeWrap(header.array()).concat(payload);
    }

    static Command decode(ByteString bytes) {
        ByteBuffer header = bytes.substring(0, HEADER).asReadOnlyByteBuffer();
        return new Command(
                header.get(),
                header.getLong(),
                header.getLong(),
                header.getLong(),
                bytes.substring(HEADER));
    }
}
