package io.rotamq.storage;

import java.nio.file.Path;
import java.util.List;

/**
 * What recovery could not restore from the write-ahead log.
 *
 * @param writes committed puts and deletes that were found missing when the store was opened
 * @param quarantined directories with the damaged files, of this and earlier starts
 */
public record DataLoss(long writes, List<Path> quarantined) {
    public static final DataLoss NONE = new DataLoss(0, List.of());
}
