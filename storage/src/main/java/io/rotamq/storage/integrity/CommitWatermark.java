package io.rotamq.storage.integrity;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RocksDB's sequence number at the latest commit, in a file outside the write-ahead log. RocksDB
 * stops replaying at the first bad record and cannot tell a torn tail, which was never
 * acknowledged, from damage. A recovery that ends below the watermark has lost committed writes.
 *
 * <p>The file is not synced: after a power cut it may be too low, which raises no false alarm. Used
 * by one thread at a time.
 */
public final class CommitWatermark implements AutoCloseable {
    public static final String FILE = "watermark";

    private static final Logger LOG = LoggerFactory.getLogger(CommitWatermark.class);

    /** The number and its complement, so that a damaged file is recognised. */
    private final ByteBuffer content = ByteBuffer.allocateDirect(2 * Long.BYTES);

    private final FileChannel file;
    private boolean failing;

    public CommitWatermark(Path directory) throws IOException {
        file =
                FileChannel.open(
                        directory.resolve(FILE),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE);
    }

    /** The recorded sequence number; 0 if there is none, as in a backup. */
    public long read() throws IOException {
        boolean complete = file.read(content.clear(), 0) == content.capacity();
        long sequence = content.getLong(0);
        return complete && content.getLong(Long.BYTES) == ~sequence ? sequence : 0;
    }

    /** A failure here does not fail the commit, which is already durable. */
    public void write(long sequence) {
        try {
            file.write(content.clear().putLong(sequence).putLong(~sequence).flip(), 0);
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                LOG.warn("cannot update the commit watermark: {}", e.toString());
            }
            failing = true;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
