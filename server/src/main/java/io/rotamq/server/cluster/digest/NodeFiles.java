package io.rotamq.server.cluster.digest;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One node's copies of the shared files. Other nodes read its JSON form, so only add to it.
 *
 * @param copies by {@link SharedFile#label}; without the files that the node has no use for
 */
record NodeFiles(Map<String, Copy> copies) {

    /**
     * What is in force, and whether the file says the same.
     *
     * @param changedAt when that content was written, in milliseconds since the epoch; 0 if unknown
     * @param unapplied whether the file now holds something else
     * @param unusable whether that is because it is missing or invalid
     */
    record Copy(
            @Nullable String path,
            Digest inForce,
            long changedAt,
            boolean unapplied,
            boolean unusable) {}
}
