package io.rotamq.bench.fault;

import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file system in memory, which exists only in the run's own mount namespace. */
final class SmallDisk {
    private static final String SIZE = "768m";
    private static final int BLOCK_BYTES = 1 << 20;

    private final Workspace workspace;
    private final Path directory;
    private final Path filler;
    private final ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES);

    SmallDisk(Workspace workspace, String name) throws IOException {
        this.workspace = workspace;
        directory = Files.createDirectory(workspace.directory().resolve(name));
        filler = directory.resolve("filler");
        workspace.run(
                Commands.of("mount", "-t", "tmpfs", "-o", "size=" + SIZE, "tmpfs", directory));
    }

    Path directory() {
        return directory;
    }

    /** Takes every free byte, as another program would. Repeat it to take what the node frees. */
    void fill() throws IOException {

        try (FileChannel out =
                FileChannel.open(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            try {
                // A short write has taken the last bytes.
                do {
                    out.write(block.clear());
                } while (!block.hasRemaining());
            } catch (IOException _) {
                // No space is left.
            }
        }
    }

    void release() throws IOException {
        Files.deleteIfExists(filler);
    }

    /** Copies the files to the real disk, since they would vanish with the run. */
    void save() throws IOException {
        release();
        workspace
                .spawn(
                        "commands",
                        Commands.of("cp", "--recursive", directory, directory + "-saved"))
                .awaitStatus(Wait.LIMIT);
    }
}
