package io.rotamq.replication.raft;

import io.rotamq.core.port.StoreException;
import io.rotamq.storage.ReplicaDatabase;
import io.rotamq.storage.Replicator;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.storage.integrity.WriteGate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a group's log to its local RocksDB, on Ratis' updater thread. Ratis replays from the
 * latest snapshot at each start; entries that the database already has are skipped.
 */
final class StoreStateMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(StoreStateMachine.class);

    private final StorageSettings settings;
    private final Runnable leaderChanged;
    private final AtomicLong bytesSinceSnapshot = new AtomicLong();
    private final WriteGate gate = new WriteGate();
    private volatile @Nullable RaftStorage storage;
    private volatile @Nullable Snapshots snapshots;
    private volatile @Nullable ReplicaDatabase database;
    private volatile AppliedState state = AppliedState.INITIAL;
    private volatile boolean paused;
    private final AtomicReference<@Nullable ReplicaFault> fault = new AtomicReference<>();

    /** The open stores on the database, which must not outlive it; guarded by this. */
    private final Map<GroupWriter, RocksDbStore> stores = new HashMap<>();

    StoreStateMachine(StorageSettings settings, Runnable leaderChanged) {
        this.settings = settings;
        this.leaderChanged = leaderChanged;
    }

    @Override
    public synchronized void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
            throws IOException {
        super.initialize(server, group, storage);
        this.storage = storage;
        VoteFile.install(storage, e -> failToWrite("vote", e));
        snapshots = new Snapshots(storage.getStorageDir());
        setAsideForeignReplica();
        openDatabase();
        new RaftFiles(storage)
                .verify(server.getId().toString(), snapshots().index(), state.index());
        catchUpWithSnapshot();
    }

    /** Ratis keeps the directory of a replica that failed to start locked. */
    void closeAfterFailedStart() throws IOException {
        close();
        RaftStorage locked = storage;
        if (locked != null) {
            locked.close();
        }
    }

    private void setAsideForeignReplica() throws IOException {
        Path directory = settings.directory();
        String group = ReplicaDatabase.groupOf(directory);
        if (group != null && !group.equals(getGroupId().getUuid().toString())) {
            Path target =
                    directory.resolveSibling(directory.getFileName() + ".superseded-" + group);
            LOG.warn(
                    "{} belongs to a Raft group that no longer exists: moved to {}",
                    directory,
                    target);
            DurableFiles.move(directory, target);
        }
    }

    private void openDatabase() throws IOException {
        database = ReplicaDatabase.open(settings, getGroupId().getUuid().toString());
        state = AppliedState.decode(database().state());
    }

    private void catchUpWithSnapshot() throws IOException {
        SnapshotInfo snapshot = getLatestSnapshot();
        if (snapshot == null) {
            return;
        }
        if (state.index() < snapshot.getIndex()) {
            close();
            ReplicaDatabase.install(
                    snapshot.getFiles().stream().map(FileInfo::getPath).toList(),
                    settings.directory());
            openDatabase();
        }
        setLastAppliedTermIndex(snapshot.getTermIndex());
    }

    /** An exception makes Ratis close the replica, which thus never skips an entry. */
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        gate.pass(entry.getIndex());
        try {
            Command command = Command.decode(data);
            if (entry.getIndex() > state.index() && state.accepts(command)) {
                state = apply(database(), state, command, entry.getIndex());
            }
        } catch (StoreException e) {
            fail(new ReplicaFault("cannot apply its Raft log: " + e.getMessage(), false));
            throw e;
        }
        bytesSinceSnapshot.addAndGet(data.size());
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        leaderChanged.run();
    }

    @Override
    public void notifyLeaderReady() {
        leaderChanged.run();
    }

    /** Ratis leaves the replica running, but fails every later write of its log. */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        failToWrite("Raft log", cause);
    }

    private void failToWrite(String what, Throwable cause) {
        fail(
                new ReplicaFault(
                        "cannot write its " + what + ": " + ReplicaFault.describe(cause), false));
    }

    /** The first fault is the cause of those that follow. */
    void fail(ReplicaFault cause) {
        fault.compareAndSet(null, cause);
    }

    @Nullable ReplicaFault fault() {
        return fault.get();
    }

    /** Applies a command that {@code state} accepts, and returns the next state. */
    static AppliedState apply(
            ReplicaDatabase database, AppliedState state, Command command, long index) {
        AppliedState next = state.after(command, index);
        byte[] payload = command.payload().toByteArray();
        switch (command.type()) {
            case Command.PHASE -> database.saveState(next.encode());
            case Command.CHUNK -> database.stage(state.staged(), payload, next.encode());
            case Command.WRITE -> database.apply(state.staged(), payload, next.encode());
            default ->
                    throw new StoreException(
                            "the Raft log was written by a newer RotaMQ: entry type "
                                    + command.type());
        }
        return next;
    }

    @Override
    public synchronized long takeSnapshot() throws IOException {
        TermIndex position = getLastAppliedTermIndex();
        boolean replaying = position.getIndex() < state.index();
        if (paused || fault() != null || replaying || position.getIndex() <= snapshots().index()) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        try {
            AppliedState next = state.advancedTo(position.getIndex());
            database().saveState(next.encode());
            state = next;
            snapshots().take(database(), position);
        } catch (StoreException e) {
            throw new IOException(e.getMessage(), e);
        }
        bytesSinceSnapshot.set(0);
        return position.getIndex();
    }

    /** Ratis has received a whole snapshot and is about to put it in place. */
    @Override
    public synchronized void pause() {
        try {
            snapshots().syncIncoming();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        paused = true;
    }

    @Override
    public synchronized void reinitialize() throws IOException {
        try {
            snapshots().reload();
            catchUpWithSnapshot();
        } catch (IOException | StoreException e) {
            fail(new ReplicaFault("cannot install a snapshot: " + ReplicaFault.describe(e), false));
            throw e;
        }
        paused = false;
    }

    /** Whether a snapshot is neither replaced nor being replaced. */
    synchronized boolean isCurrent(SnapshotInfo snapshot) {
        return !paused && snapshot.getIndex() == snapshots().index();
    }

    void removeAbandonedTransfers() throws IOException {
        for (Path transfer : snapshots().abandonedTransfers()) {
            synchronized (this) {
                DurableFiles.delete(transfer);
            }
        }
    }

    @Override
    public LifeCycle.State getLifeCycleState() {
        return paused ? LifeCycle.State.PAUSED : LifeCycle.State.RUNNING;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        Snapshots known = snapshots;
        return known == null ? null : known.latest();
    }

    AppliedState state() {
        return state;
    }

    WriteGate gate() {
        return gate;
    }

    StorageSettings settings() {
        return settings;
    }

    long bytesSinceSnapshot() {
        return bytesSinceSnapshot.get();
    }

    Snapshots snapshots() {
        return Objects.requireNonNull(snapshots);
    }

    ReplicaDatabase database() {
        return Objects.requireNonNull(database);
    }

    synchronized RocksDbStore openStore(GroupWriter writer, Replicator replicator) {
        RocksDbStore store = database().openStore(replicator);
        stores.put(writer, store);
        return store;
    }

    synchronized void storeClosed(GroupWriter writer) {
        stores.remove(writer);
    }

    @Override
    public synchronized void close() {
        stores.keySet().forEach(writer -> writer.end("its local replica was closed"));
        stores.values().forEach(RocksDbStore::close);
        stores.clear();
        if (database != null) {
            database().close();
        }
    }
}
