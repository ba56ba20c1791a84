package io.rotamq.replication.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a replica's log, vote and configuration before Ratis loads them. Ratis would drop what it
 * cannot read, and the replica would then vote as if it had never held it.
 */
final class RaftFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RaftFiles.class);

    private final RaftStorage storage;
    private final Path directory;
    private long lastIndex = -1;
    private long lastTerm;
    private List<RaftPeerProto> voters = List.of();

    RaftFiles(RaftStorage storage) {
        this.storage = storage;
        directory = storage.getStorageDir().getCurrentDir().toPath();
    }

    /**
     * Reads all of them.
     *
     * @param snapshot the index of the latest snapshot; -1 if there is none
     * @param applied the index that the database has reached, which is thus committed
     * @throws DamageException if the replica must not start
     */
    void verify(String self, long snapshot, long applied) throws IOException {
        voters = new ConfigurationFile(directory).voters();
        boolean torn = readLog(snapshot);
        if (applied > Math.max(lastIndex, snapshot)) {
            throw new DamageException(directory, "has lost committed entries of its Raft log");
        }
        if (voters.isEmpty() && snapshot >= 0) {
            throw new DamageException(directory, "has lost the list of the group's replicas");
        }
        RaftStorageMetadata vote = storage.getMetadataFile().getMetadata();
        if (vote.getTerm() < lastTerm) {
            throw new DamageException(directory.resolve("raft-meta"), "is older than the Raft log");
        }
        // The group's first voter, copying its early log back, would elect itself.
        if (voters.size() == 1
                && voters.getFirst().getId().toStringUtf8().equals(self)
                && !self.equals(String.valueOf(vote.getVotedFor()))) {
            throw new DamageException(directory, "names this node as only voter, without its vote");
        }
        if (torn) {
            LOG.warn(
                    "Dropping the incomplete write after entry {} of the Raft log in {}",
                    lastIndex,
                    directory);
        }
    }

    private boolean readLog(long snapshot) throws IOException {
        boolean torn = false;
        List<SegmentFile> segments = SegmentFile.list(directory);
        for (SegmentFile segment : segments) {
            boolean first = segment.equals(segments.getFirst());
            if (first ? segment.start() > snapshot + 1 : segment.start() != lastIndex + 1) {
                throw new DamageException(
                        directory, "lacks the Raft log before entry " + segment.start());
            }
            lastIndex = segment.start() - 1;
            torn = segment.read(this::note);
        }
        return torn;
    }

    private void note(LogEntryProto entry) {
        lastIndex = entry.getIndex();
        lastTerm = entry.getTerm();
        if (entry.hasConfigurationEntry()) {
            voters = entry.getConfigurationEntry().getPeersList();
        }
    }
}
