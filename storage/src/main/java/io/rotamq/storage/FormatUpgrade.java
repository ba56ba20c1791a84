package io.rotamq.storage;

import io.rotamq.core.port.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Converts a closed store to the next format version. The store must stay usable by the previous
 * version until the step has finished, because a step starts over after a crash. The new version
 * number is written afterwards.
 */
interface FormatUpgrade {
    /** Step n converts format n + 1 to n + 2. There is only one format so far. */
    List<FormatUpgrade> STEPS = List.of();

    void run(Path directory) throws IOException;

    /** Runs the steps from a version to the latest. */
    static void all(Path directory, int from, List<FormatUpgrade> steps) throws IOException {
        int to = steps.size() + 1;
        if (from < 1 || from > to) {
            throw new StoreException(
                    "%s: cannot upgrade from format %d to %d".formatted(directory, from, to));
        }
        for (int version = from; version < to; version++) {
            steps.get(version - 1).run(directory);
            StoreDirectory.writeFormat(directory, version + 1);
        }
    }
}
