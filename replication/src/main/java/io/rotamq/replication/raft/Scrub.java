package io.rotamq.replication.raft;

import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.CheckpointCheck;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the checksums of a running replica's database, snapshot and log: after its start, daily,
 * and after a failed read. Otherwise damage would show only when its copy is needed. Thread-safe.
 */
final class Scrub {
    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);
    private static final long INTERVAL = Duration.ofDays(1).toNanos();
    private static final long RETRY = Duration.ofMinutes(1).toNanos();

    private final StoreStateMachine machine;
    private final RaftStorageDirectory files;
    private volatile boolean requested;
    private volatile boolean cancelled;
    private volatile String damage = "";

    // Guarded by this.
    private long dueAt = System.nanoTime();
    private long nextRequestAt = System.nanoTime();

    Scrub(StoreStateMachine machine, RaftStorageDirectory files) {
        this.machine = machine;
        this.files = files;
    }

    /** What the latest run found; empty if nothing. */
    String damage() {
        return damage;
    }

    /** Brings the next run forward. Requests cause at most one run a minute. */
    void request() {
        requested = true;
    }

    synchronized void runIfDue() {
        long now = System.nanoTime();
        if (cancelled || now - (requested ? nextRequestAt : dueAt) < 0) {
            return;
        }
        if (requested) {
            requested = false;
            nextRequestAt = now + RETRY;
        }
        long next = RETRY;
        try {
            String found = findDamage().orElse("");
            next = found.isEmpty() ? INTERVAL : 10 * RETRY;
            damage = found;
        } catch (IOException | StoreException e) {
            LOG.warn("Cannot verify the replica in {} now: {}", files.getRoot(), e.toString());
        }
        dueAt = System.nanoTime() + next;
    }

    private Optional<String> findDamage() throws IOException {
        CheckpointCheck check = new CheckpointCheck(() -> cancelled);
        Optional<String> found = inDatabase(check);
        if (found.isEmpty()) {
            found = inSnapshot(check);
        }
        return found.isEmpty() ? inLog() : found;
    }

    /** A checkpoint links the live tables, and keeps compactions from deleting them. */
    private Optional<String> inDatabase(CheckpointCheck check) throws IOException {
        Path checkpoint = files.getRoot().toPath().resolve("scrub");
        DurableFiles.delete(checkpoint);
        try {
            machine.database().checkpoint(checkpoint);
            String database = machine.settings().directory().resolve("db").toString();
            return check.findDamage(checkpoint)
                    .map(found -> found.replace(checkpoint.toString(), database));
        } finally {
            DurableFiles.delete(checkpoint);
        }
    }

    private Optional<String> inSnapshot(CheckpointCheck check) throws IOException {
        SnapshotInfo snapshot = machine.getLatestSnapshot();
        return snapshot == null
                ? Optional.empty()
                : check.findDamage(machine.snapshots().directoryOf(snapshot.getTermIndex()))
                        .filter(_ -> machine.isCurrent(snapshot));
    }

    private Optional<String> inLog() throws IOException {
        Path directory = files.getCurrentDir().toPath();
        for (SegmentFile segment : SegmentFile.list(directory)) {
            try {
                if (segment.end() != SegmentFile.OPEN && !cancelled) {
                    segment.read(_ -> {});
                }
            } catch (NoSuchFileException purged) {
                // A snapshot has replaced it.
            } catch (DamageException e) {
                // Ratis renames a segment just after it has truncated it.
                LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
                if (Files.exists(segment.file())) {
                    return Optional.of(String.valueOf(e.getMessage()));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns once no run uses the files any more. */
    void cancel() {
        cancelled = true;
        runIfDue();
    }
}
