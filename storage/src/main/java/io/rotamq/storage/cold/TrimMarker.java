package io.rotamq.storage.cold;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

/**
 * A small object per log that says up to which offset retention has deleted segments. It lets a
 * broker restored from an older backup tell an expired segment from a lost one.
 */
final class TrimMarker {
    private TrimMarker() {}

    static String key(String log) {
        return log + "/trimmed";
    }

    /** The offset; 0 without a valid marker. */
    static long read(ObjectStore objects, String log) throws IOException {
        try {
            byte[] content = objects.get(key(log), 0, Long.BYTES);
            return content.length == Long.BYTES ? ByteBuffer.wrap(content).getLong() : 0;
        } catch (NoSuchFileException _) {
            return 0;
        }
    }

    static void advance(ObjectStore objects, String log, long offset) throws IOException {
        if (offset > read(objects, log)) {
            objects.put(key(log), ByteBuffer.allocate(Long.BYTES).putLong(offset).array());
        }
    }
}
