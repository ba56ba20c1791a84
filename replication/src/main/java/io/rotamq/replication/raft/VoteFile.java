package io.rotamq.replication.raft;

import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.storage.integrity.SyncTimer;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Properties;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes a replica's term and vote, in Ratis' format. Ratis' own writer renames its temporary file
 * even after a failed write, so a full disk would erase the vote, on all replicas at once if they
 * fill together. Thread-safe.
 */
final class VoteFile implements RaftStorageMetadataFile {
    /** The file is padded to the unit that a disk writes whole or not at all. */
    private static final int SECTOR = 512;

    private final Path file;
    private final Consumer<IOException> onFailure;
    private RaftStorageMetadata stored;

    VoteFile(Path file, RaftStorageMetadata stored, Consumer<IOException> onFailure) {
        this.file = file;
        this.stored = stored;
        this.onFailure = onFailure;
    }

    /** Takes the place of Ratis' writer, for which there is no setting. */
    static void install(RaftStorage storage, Consumer<IOException> onFailure) throws IOException {
        Path file = storage.getStorageDir().getCurrentDir().toPath().resolve("raft-meta");
        VoteFile writer = new VoteFile(file, storage.getMetadataFile().getMetadata(), onFailure);
        RatisInternals.resolve().replaceMetadataFile(storage, writer);
    }

    @Override
    public synchronized RaftStorageMetadata getMetadata() {
        return stored;
    }

    @Override
    public synchronized void persist(RaftStorageMetadata next) throws IOException {
        if (next.equals(stored)) {
            return;
        }
        long began = SyncTimer.PROCESS.begin();
        try {
            write(encode(next));
        } catch (IOException e) {
            onFailure.accept(e);
            throw e;
        } finally {
            SyncTimer.PROCESS.end(began);
        }
        stored = next;
    }

    /**
     * Ratis enters the new term whether or not this works, so it must work on a full disk too. A
     * rename also costs a second sync, and on slow disks the vote would then come too late for
     * every election.
     */
    private void write(String text) throws IOException {
        if (file.toFile().length() == SECTOR && text.length() == SECTOR) {
            overwrite(text);
            return;
        }
        try {
            DurableFiles.write(file, text);
        } catch (IOException noRoomForASecondFile) {
            overwrite(text);
        }
    }

    private void overwrite(String text) throws IOException {
        DurableFiles.sync(Files.writeString(file, text, StandardOpenOption.WRITE));
    }

    private static String encode(RaftStorageMetadata metadata) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("term", Long.toString(metadata.getTerm()));
        properties.setProperty("votedFor", metadata.getVotedFor().toString());
        StringWriter text = new StringWriter();
        properties.store(text, null);
        return text + "\n".repeat(Math.max(0, SECTOR - text.getBuffer().length()));
    }
}
