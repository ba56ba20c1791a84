package io.rotamq.server.cluster.digest;

import io.rotamq.server.cluster.digest.NodeFiles.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Holds this node's files against what it has in force. Thread-safe; it reads the disk. */
final class LocalFiles {
    /** An unusable file may be mended without being written, as by its permissions. */
    private static final Duration RETRY = Duration.ofSeconds(30);

    private final Supplier<Map<SharedFile, FileInUse>> inUse;
    private final Map<SharedFile, Watched> watched = new EnumMap<>(SharedFile.class);

    /** Size and inode reveal a replacement that keeps the modification time. */
    private record Stamp(Path path, long modified, long size, @Nullable Object inode) {
        static Stamp of(Path path) {
            try {
                BasicFileAttributes now = Files.readAttributes(path, BasicFileAttributes.class);
                return new Stamp(
                        path, now.lastModifiedTime().toMillis(), now.size(), now.fileKey());
            } catch (IOException missing) {
                return new Stamp(path, 0, -1, null);
            }
        }
    }

    LocalFiles(Supplier<Map<SharedFile, FileInUse>> inUse) {
        this.inUse = inUse;
    }

    synchronized NodeFiles read(long nanos) {
        Map<String, Copy> copies = new TreeMap<>();
        inUse.get()
                .forEach((file, use) ->
                        copies.put(
                                file.label(),
                                watched.computeIfAbsent(file, _ -> new Watched())
                                        .copy(use, nanos)));
        return new NodeFiles(copies);
    }

    /** One file, which is parsed only when it has changed. */
    private static final class Watched {
        private @Nullable Stamp stamp;
        private long readAt;
        private boolean unusable;
        private Digest lastUsable = Digest.NONE;

        /** What was last seen both in the file and in force, and when that was written. */
        private Digest applied = Digest.NONE;

        private long appliedWrittenAt;

        Copy copy(FileInUse use, long nanos) {
            Path path = use.path();
            if (path == null) {
                return new Copy(
                        null,
                        Objects.requireNonNullElse(use.inForce(), Digest.NONE),
                        0,
                        false,
                        false);
            }
            Stamp now = Stamp.of(path); // before reading, to miss no change
            if (!now.equals(stamp) || (unusable && nanos - readAt >= RETRY.toNanos())) {
                stamp = now;
                readAt = nanos;
                parse(use.reader());
            }
            Digest inForce = Objects.requireNonNullElse(use.inForce(), lastUsable);
            boolean unapplied = unusable || !inForce.equals(lastUsable);
            if (!unapplied && !inForce.equals(applied)) {
                applied = inForce;
                appliedWrittenAt = now.modified();
            }
            long changedAt = inForce.equals(applied) ? appliedWrittenAt : 0;
            return new Copy(path.toString(), inForce, changedAt, unapplied, unusable);
        }

        /** The cause is dropped: it may quote the file, and viewers read what is reported. */
        private void parse(Digest.Reader reader) {
            try {
                lastUsable = reader.read();
                unusable = false;
            } catch (IOException loggedAtAReload) {
                unusable = true;
            }
        }
    }
}
