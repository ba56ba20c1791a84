package io.rotamq.commands.access;

import io.rotamq.formats.text.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * A file for what the broker tells only once. It is created before the request, so that a bad path
 * loses nothing, replaces no other file, and is deleted again if it stays empty.
 */
final class NewFile implements AutoCloseable {
    private final Path path;
    private final FileChannel channel;

    private NewFile(Path path) throws IOException {
        this.path = path;
        try {
            this.channel =
                    FileChannel.open(
                            path,
                            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                            PosixFilePermissions.asFileAttribute(
                                    PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException e) {
            throw new IOException(
                    path + " exists, and nothing is overwritten: choose another --output", e);
        } catch (IOException e) {
            throw new IOException(path + ": cannot create the file: " + FileErrors.cause(e), e);
        }
    }

    /** Readable by its owner only. */
    static NewFile secret(Path path) throws IOException {
        return new NewFile(path);
    }

    /** For a certificate, which is public: the command's umask does not apply. */
    static NewFile readable(Path path) throws IOException {
        NewFile file = secret(path);
        try {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
        } catch (IOException fixedModes) {
            // As on a FAT memory stick, where the mount decides.
        }
        return file;
    }

    /** Returns once the text is on the disk. */
    void append(String text) throws IOException {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(false);
        } catch (IOException e) {
            throw new IOException(path + ": cannot write the file: " + FileErrors.cause(e), e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        if (Files.size(path) == 0) {
            Files.delete(path);
        }
    }
}
