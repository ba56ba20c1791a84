package io.rotamq.replication.raft;

import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorage;

/**
 * The file with a replica's latest configuration, which outlasts its entry in the log. If Ratis
 * fails to write it, it only logs that, and leaves the file outdated or empty.
 */
final class ConfigurationFile {
    private ConfigurationFile() {}

    static Path of(RaftStorage storage) {
        return storage.getStorageDir().getCurrentDir().toPath().resolve("raft-meta.conf");
    }

    /**
     * Writes an entry unless Ratis has.
     *
     * @throws IOException if the replica must stop, so that its log keeps the entry for the next
     *     start
     */
    static void ensure(Path file, LogEntryProto entry) throws IOException {
        if (holds(file, entry)) {
            return;
        }
        if (Files.exists(file) && Files.size(file) == 0) {
            Files.delete(file); // Ratis would take it for a group without voters
        }
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        DurableFiles.sync(Files.write(temporary, entry.toByteArray()));
        DurableFiles.move(temporary, file);
    }

    private static boolean holds(Path file, LogEntryProto entry) {
        try {
            LogEntryProto stored = LogEntryProto.parseFrom(Files.readAllBytes(file));
            return stored.hasConfigurationEntry() && stored.getIndex() >= entry.getIndex();
        } catch (IOException missingOrCutOff) {
            return false;
        }
    }
}
