package io.rotamq.bench.fault;

import io.rotamq.launcher.Commands;
import io.rotamq.launcher.Wait;
import io.rotamq.launcher.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file system in memory, which exists only in the run's own mount namespace. */
final class SmallDisk {
    private static final String SIZE = "768m";

    private final Workspace workspace;
    private final Path directory;
    private final Path filler;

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
        for (long free = free(); free > 0; free = free()) {
            long size = (Files.exists(filler) ? Files.size(filler) : 0) + Math.ceilDiv(free, 2);
            // It fails if the node has taken that space meanwhile.
            workspace
                    .spawn("commands", Commands.of("fallocate", "--length", size, filler))
                    .awaitStatus(Wait.LIMIT);
        }
    }

    private long free() throws IOException {
        return Files.getFileStore(directory).getUsableSpace();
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
