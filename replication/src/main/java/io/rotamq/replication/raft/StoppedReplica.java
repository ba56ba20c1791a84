package io.rotamq.replication.raft;

import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.Backup;
import io.rotamq.storage.ReplicaDatabase;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies all that a stopped replica holds. A write is acknowledged once a majority has it in its
 * log, and reaches a follower's database only later, so the copy is the database with the rest of
 * the log applied. That includes writes that were never acknowledged, as after any election.
 */
public final class StoppedReplica {
    private static final Logger LOG = LoggerFactory.getLogger(StoppedReplica.class);

    private final ReplicaDatabase database;
    private AppliedState state;
    private long term;
    private long index;

    /**
     * The last entry of the Raft log that a copy reflects.
     *
     * @param term 0 if the log no longer has that entry
     */
    public record Position(long term, long index) {}

    private StoppedReplica(ReplicaDatabase database) {
        this.database = database;
        state = AppliedState.decode(database.state());
        index = state.index();
    }

    /**
     * Writes a backup to {@code target}, and changes none of the replica's files.
     *
     * @param raft the group's directory, which has the log
     * @throws StoreException if the database is unreadable, or the target is not empty
     */
    public static Position copy(Path store, Path raft, Path target) throws IOException {
        Path working = target.resolveSibling("replaying");
        DurableFiles.delete(working);
        try {
            Backup.restore(store, working);
            StorageSettings settings = StorageSettings.of(working, Sync.COMMIT);
            Position last;
            try (ReplicaDatabase database =
                    ReplicaDatabase.open(settings, raft.getFileName().toString())) {
                last = new StoppedReplica(database).replay(raft.resolve("current"));
            }
            try (RocksDbStore whole = RocksDbStore.open(settings)) {
                for (Store.Kind kind : Store.Kind.values()) {
                    whole.forEach(kind, (_, _) -> {}); // finds damaged blocks
                }
                whole.backup(target);
            }
            return last;
        } finally {
            DurableFiles.delete(working);
        }
    }

    private Position replay(Path log) throws IOException {
        for (SegmentFile segment : SegmentFile.list(log)) {
            if (segment.end() == SegmentFile.OPEN || segment.end() >= index) {
                try {
                    segment.read(this::accept);
                } catch (IOException e) {
                    LOG.warn("Leaving out the rest of a Raft log: {}", e.getMessage());
                    break;
                }
            }
        }
        return new Position(term, index);
    }

    private void accept(LogEntryProto entry) {
        if (entry.getIndex() == index + 1) {
            index++;
            if (entry.hasStateMachineLogEntry()) {
                Command command = Command.decode(entry.getStateMachineLogEntry().getLogData());
                if (state.accepts(command)) {
                    state = StoreStateMachine.apply(database, state, command, index);
                }
            }
        }
        if (entry.getIndex() == index) {
            term = entry.getTerm();
        }
    }
}
