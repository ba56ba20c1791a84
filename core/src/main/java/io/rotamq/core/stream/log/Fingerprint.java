package io.rotamq.core.stream.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells whether the stored record of an earlier {@link PublishAttempt} serves for this one too. It
 * does not if a group needs this record and skips that one.
 *
 * @param skippedBy the group that gets the message another way; else 0
 * @param readers of a resent publish, the stream's other groups
 */
public record Fingerprint(int hash, long skippedBy, List<Long> readers) {
    boolean isServedBy(int storedHash, long storedSkippedBy) {
        return hash == storedHash && !readers.contains(storedSkippedBy);
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(2 * Integer.BYTES + Long.BYTES * (1 + readers.size()));
        out.putInt(hash).putLong(skippedBy).putInt(readers.size());
        readers.forEach(out::putLong);
        return out.array();
    }

    static Fingerprint read(ByteBuffer in) {
        int hash = in.getInt();
        long skippedBy = in.getLong();
        List<Long> readers = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            readers.add(in.getLong());
        }
        return new Fingerprint(hash, skippedBy, readers);
    }
}
