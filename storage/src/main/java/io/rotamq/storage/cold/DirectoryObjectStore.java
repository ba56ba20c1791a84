package io.rotamq.storage.cold;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Objects as files. A missing root is an outage, since it may be on a volume that is not mounted.
 */
public final class DirectoryObjectStore implements ObjectStore {
    private final Path root;

    public DirectoryObjectStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public synchronized void put(String key, byte[] content) throws IOException {
        Path file = resolve(key);
        Path partial = partial(file);
        Files.createDirectories(parent(file));
        Files.write(partial, content);
        sync(partial);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        for (Path child = file; !child.equals(root); child = parent(child)) {
            sync(parent(child));
        }
    }

    @Override
    public byte[] get(String key, int position, int length) throws IOException {
        try (FileChannel file = FileChannel.open(resolve(key))) {
            return Channels.newInputStream(file.position(position)).readNBytes(length);
        }
    }

    @Override
    public synchronized void delete(String key) throws IOException {
        Path file = resolve(key);
        Files.deleteIfExists(partial(file));
        Files.deleteIfExists(file);
        for (Path directory = parent(file);
                !directory.equals(root) && isEmpty(directory);
                directory = parent(directory)) {
            Files.delete(directory);
        }
    }

    @Override
    public String location() {
        return "the directory " + root;
    }

    /** A symbolic link never counts as empty: deleting it would hide the files behind it. */
    private static boolean isEmpty(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isEmpty();
        }
    }

    private Path resolve(String key) throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException(location() + " does not exist");
        }
        Path file = root.resolve(key).normalize();
        if (!parent(file).startsWith(root)) {
            throw new IOException("the key " + key + " is outside " + root);
        }
        return file;
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    private static Path partial(Path file) {
        return file.resolveSibling(file.getFileName() + ".partial");
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
