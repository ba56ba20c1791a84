package io.rotamq.cluster.supervisor;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member's {@code membership} file, etcd's {@code data} directory and the {@code version} of
 * etcd that last worked with it, locked by one process.
 */
final class MemberFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberFiles.class);

    /** etcd allocates two log files of 64 MiB in advance. */
    private static final long NEEDED_BYTES = 192 << 20;

    private final Path directory;
    private final Path file;
    private final Path versionFile;
    private final FileChannel lock;

    MemberFiles(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        file = directory.resolve("membership");
        versionFile = directory.resolve("version");
        lock = FileChannel.open(directory.resolve("lock"), CREATE, WRITE);
        if (!tryLock()) {
            lock.close();
            throw new IOException(directory + " is in use by another node");
        }
    }

    private boolean tryLock() throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    Path data() {
        return directory.resolve("data").toAbsolutePath();
    }

    /** The data directory of a {@link TrialRun}. */
    Path trial() {
        return directory.resolve("trial").toAbsolutePath();
    }

    void clearTrial() throws IOException {
        delete(trial());
    }

    /** Empty if it is unknown, as for data from an earlier release. */
    String version() throws IOException {
        return Files.exists(versionFile)
                ? new String(Files.readAllBytes(versionFile), StandardCharsets.UTF_8).strip()
                : "";
    }

    void version(String version) throws IOException {
        if (!version.equals(version())) {
            replace(versionFile, version + "\n");
        }
    }

    boolean hasSpace() {
        return directory.toFile().getUsableSpace() > NEEDED_BYTES;
    }

    /** Null if there is none, or if a voter's data is gone: it would vote without its log. */
    @Nullable EtcdMembership read() throws IOException {
        if (!Files.exists(file)) {
            return null;
        }
        try {
            EtcdMembership stored =
                    StateFormat.membership(
                            new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
            return stored.role() == EtcdMembership.Role.VOTER
                            && Files.notExists(data().resolve("member/wal"))
                    ? null
                    : stored;
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "{} is damaged, so this node's etcd member is replaced: {}",
                    file,
                    e.getMessage());
            return null;
        }
    }

    void write(EtcdMembership membership) throws IOException {
        replace(file, StateFormat.write(membership));
    }

    private void replace(Path target, String text) throws IOException {
        Path temporary = directory.resolve(target.getFileName() + ".tmp");
        Files.writeString(temporary, text, CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        syncDirectory();
    }

    /** The membership goes first, so that a crash leaves none with partial data. */
    void clear() throws IOException {
        Files.deleteIfExists(file);
        syncDirectory();
        Files.deleteIfExists(versionFile);
        delete(data());
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> paths = Files.walk(tree)) {
                for (Path path : paths.toList().reversed()) {
                    Files.delete(path);
                }
            }
        }
    }

    private void syncDirectory() throws IOException {
        try (FileChannel channel = FileChannel.open(directory, READ)) {
            channel.force(true);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
