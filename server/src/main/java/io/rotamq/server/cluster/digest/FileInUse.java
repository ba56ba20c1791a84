package io.rotamq.server.cluster.digest;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A {@link SharedFile} as the part of the broker that uses it sees it now.
 *
 * @param path null if there is no file to read
 * @param inForce null if the file is read at each use, so that its last usable content is in force
 * @param reader gives what would be in force after a reload
 */
public record FileInUse(@Nullable Path path, @Nullable Digest inForce, Digest.Reader reader) {
    /** The node would use such a file, but its setting names none. */
    public static final FileInUse NONE = new FileInUse(null, Digest.NONE, () -> Digest.NONE);
}
