package io.rotamq.replication.raft;

import io.rotamq.storage.ReplicaDatabase;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * The latest snapshot of a replica: a RocksDB checkpoint in a directory named {@code TERM_INDEX}.
 * Changed under the state machine's lock.
 */
final class Snapshots {
    private static final long IDLE_TRANSFER_MILLIS = Duration.ofMinutes(10).toMillis();

    private final Path root;
    private final Path directory;
    private final Path incoming;
    private volatile @Nullable SnapshotInfo latest;

    Snapshots(RaftStorageDirectory storage) throws IOException {
        root = storage.getRoot().toPath();
        directory = storage.getStateMachineDir().toPath();
        incoming = storage.getTmpDir().toPath();
        undoInterruptedInstall();
        reload();
    }

    /** Ratis installs a snapshot with two renames; a crash between them leaves none in place. */
    private void undoInterruptedInstall() throws IOException {
        for (Path entry : DurableFiles.list(root)) {
            if (!entry.toString().startsWith(directory + ".tmp")) {
                continue;
            }
            if (DurableFiles.list(directory).isEmpty()) {
                DurableFiles.move(entry, directory);
            } else {
                DurableFiles.delete(entry);
            }
        }
    }

    @Nullable SnapshotInfo latest() {
        return latest;
    }

    /** Finds the latest snapshot and removes what unfinished transfers left. */
    void reload() throws IOException {
        for (Path snapshot : DurableFiles.list(directory)) {
            String name = snapshot.getFileName().toString();
            if (name.matches("\\d+_\\d+")) {
                String[] parts = name.split("_", -1);
                offer(
                        snapshot,
                        TermIndex.valueOf(Long.parseLong(parts[0]), Long.parseLong(parts[1])));
            }
        }
        DurableFiles.sync(root);
        DurableFiles.delete(incoming);
    }

    private void offer(Path snapshot, TermIndex position) throws IOException {
        if (position.getIndex() > index()) {
            latest =
                    new FileListSnapshotInfo(
                            DurableFiles.list(snapshot).stream()
                                    .filter(file -> !file.toString().endsWith(".md5"))
                                    .map(file -> new FileInfo(file, null))
                                    .toList(),
                            position);
        }
    }

    long index() {
        SnapshotInfo snapshot = latest;
        return snapshot == null ? -1 : snapshot.getIndex();
    }

    void take(ReplicaDatabase database, TermIndex position) throws IOException {
        List<Path> older = DurableFiles.list(directory);
        Path checkpoint = root.resolve("checkpoint");
        DurableFiles.delete(checkpoint);
        database.checkpoint(checkpoint);
        DurableFiles.syncTree(checkpoint);
        Path snapshot = directoryOf(position);
        DurableFiles.move(checkpoint, snapshot);
        offer(snapshot, position);
        for (Path old : older) {
            DurableFiles.delete(old);
        }
    }

    Path directoryOf(TermIndex position) {
        return directory.resolve(position.getTerm() + "_" + position.getIndex());
    }

    /**
     * What failed transfers left, each in a directory of its own. Ratis continues only the latest,
     * and its leader gives up on one long before it counts as idle here.
     */
    List<Path> abandonedTransfers() throws IOException {
        Map<Path, Long> written = new HashMap<>();
        for (Path transfer : DurableFiles.list(incoming)) {
            for (Path file : DurableFiles.walk(transfer)) {
                written.merge(transfer, file.toFile().lastModified(), Math::max);
            }
        }
        long latestWrite = written.values().stream().max(Long::compare).orElse(0L);
        long keepFrom = Math.max(latestWrite, System.currentTimeMillis() - IDLE_TRANSFER_MILLIS);
        written.values().removeIf(time -> time >= keepFrom);
        return List.copyOf(written.keySet());
    }

    /** Ratis acknowledges received files without syncing them. */
    void syncIncoming() throws IOException {
        DurableFiles.syncTree(incoming);
    }

    long incomingBytes() throws IOException {
        return DurableFiles.walk(incoming).stream().mapToLong(file -> file.toFile().length()).sum();
    }
}
