package io.rotamq.replication.raft;

import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.WriteGate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/** This node's member of one Raft group. Peers are named by their ids. Thread-safe. */
public final class Replica {
    /** A follower that is at most this many entries behind counts as in sync. */
    public static final long IN_SYNC_LAG = 128;

    private static final long TRANSFER_MILLIS = 3_000;
    private static final long SNAPSHOT_MILLIS = 60_000;

    private final RaftServer server;
    private final RaftServer.Division division;
    private final RaftGroupId group;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final Scrub scrub;
    private final UpdaterWatchdog watchdog;
    private volatile boolean boundToNode;
    private volatile List<String> followersNearlyFull = List.of();

    Replica(RaftServer.Division division) {
        this.division = division;
        this.server = division.getRaftServer();
        this.group = division.getMemberId().getGroupId();
        this.scrub = new Scrub(machine(), division.getRaftStorage().getStorageDir());
        this.watchdog = new UpdaterWatchdog(division);
    }

    /** The voters as of a log index. */
    public record Configuration(Set<String> voters, long index) {}

    StoreStateMachine machine() {
        return (StoreStateMachine) division.getStateMachine();
    }

    public UUID id() {
        return group.getUuid();
    }

    /** False after a fault, or its removal from the group. */
    public boolean isRunning() {
        return machine().fault() == null && division.getInfo().isAlive();
    }

    Scrub scrub() {
        return scrub;
    }

    /**
     * Reads all its files, unless that was done lately. A damaged replica stops if the other voters
     * are a majority; otherwise it goes on serving what it can.
     *
     * @return whether it is still running
     */
    public boolean verify() {
        if (isRunning()) {
            scrub.runIfDue();
            checkDatabase();
        }
        String damage = scrub.damage();
        if (!damage.isEmpty() && isDispensable()) {
            machine().fail(new ReplicaFault(damage, true));
        }
        return isRunning();
    }

    /**
     * Health would otherwise miss a failed flush until the next entry, which an idle group lacks.
     */
    private void checkDatabase() {
        try {
            machine().database().checkWritable();
        } catch (StoreException e) {
            if (e.getCause() != null) { // else it is closed, as while a snapshot is installed
                machine()
                        .fail(
                                new ReplicaFault(
                                        "cannot write its database: " + e.getMessage(), false));
            }
        }
    }

    /** Whether the group has a majority without this replica. */
    boolean isDispensable() {
        Set<String> voters = configuration().voters();
        return voters.size() > 2 || !voters.contains(server.getId().toString());
    }

    /** Whether entries wait for the local disk or, on a leader, for their commit. */
    boolean hasPendingEntries() {
        RaftLog log = division.getRaftLog();
        long due = division.getInfo().isLeader() ? lastIndex() : log.getLastCommittedIndex();
        return machine().getLifeCycleState() == LifeCycle.State.RUNNING
                && (appliedIndex() < due || log.getFlushIndex() < lastIndex());
    }

    LeaderProgress progress() {
        return LeaderProgress.of(division);
    }

    /** Whether a writer needs this node to stay the leader, as that of a node's store does. */
    boolean isBoundToNode() {
        return boundToNode;
    }

    /** Cancels the scrub, and keeps a close that follows or is under way from waiting for ever. */
    void prepareClose() {
        scrub.cancel();
        watchdog.start();
    }

    /** Gives up the leadership at once, and the files when the disk allows it. */
    void closeInBackground() {
        if (division.getInfo().isAlive()) {
            Thread.ofPlatform().name("rotamq-replica-close").daemon().start(division::close);
        }
    }

    /** Whether this node leads the group and has applied all entries of earlier terms. */
    public boolean isLeader() {
        return isRunning() && division.getInfo().isLeaderReady();
    }

    public @Nullable String leader() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null || !isRunning() ? null : leader.toString();
    }

    public long term() {
        return division.getInfo().getCurrentTerm();
    }

    public long appliedIndex() {
        return machine().getLastAppliedTermIndex().getIndex();
    }

    /** Whether the store has ever had a writer. */
    public boolean hasBeenWritten() {
        return machine().state().epoch() > 0;
    }

    public StorePhase phase() {
        return machine().state().phase();
    }

    /** The index of the last entry in the local log, committed or not. */
    public long lastIndex() {
        return division.getRaftLog().getNextIndex() - 1;
    }

    /** The latest configuration in the local log, committed or not. */
    public Configuration configuration() {
        return describe(division.getRaftConf());
    }

    /** A candidate's request as this replica is to decide it. */
    RequestVoteRequestProto toDecide(RequestVoteRequestProto request) {
        return JointConfiguration.withoutUncommittedLead(request, division, committedIndex());
    }

    /** The configuration; null while it is changing. */
    public @Nullable Configuration stableConfiguration() {
        RaftConfiguration latest = division.getRaftConf();
        return latest.getPreviousPeers().isEmpty() && latest.getLogEntryIndex() <= appliedIndex()
                ? describe(latest)
                : null;
    }

    private static Configuration describe(RaftConfiguration configuration) {
        return new Configuration(
                configuration.getAllPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .collect(Collectors.toSet()),
                configuration.getLogEntryIndex());
    }

    /** By how many committed entries each peer is behind; followers know it from the leader. */
    public Map<String, Long> lag() {
        Collection<CommitInfoProto> commits = division.getCommitInfos();
        long newest = commits.stream().mapToLong(CommitInfoProto::getCommitIndex).max().orElse(0);
        Map<String, Long> lag = new HashMap<>();
        commits.forEach(commit ->
                lag.put(
                        commit.getServer().getId().toStringUtf8(),
                        newest - commit.getCommitIndex()));
        lag.put(server.getId().toString(), Math.max(0, newest - appliedIndex()));
        return lag;
    }

    /** The peers to which this leader sends its log, whether or not they answer. */
    public Set<String> followers() {
        return followerInfos().map(Replica::peerId).collect(Collectors.toSet());
    }

    /** The followers that answered this leader within an election timeout. */
    public Set<String> responsiveFollowers() {
        return followerInfos()
                .filter(follower ->
                        follower.getLastRpcElapsedTimeMs() < RatisOptions.MAX_ELECTION_MILLIS)
                .map(Replica::peerId)
                .collect(Collectors.toSet());
    }

    private Stream<ServerRpcProto> followerInfos() {
        return division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream();
    }

    static String peerId(ServerRpcProto follower) {
        return follower.getId().getId().toStringUtf8();
    }

    /**
     * Fences the store's writer and becomes the next. Blocks for one commit.
     *
     * @throws StoreException if this node does not lead the group
     */
    public GroupWriter openWriter(StorePhase phase, GroupWriter.Lifetime lifetime) {
        boundToNode = lifetime == GroupWriter.Lifetime.UNTIL_FENCED;
        return new GroupWriter(this, phase, lifetime);
    }

    /** Changes the voters, after new ones have caught up. */
    public CompletableFuture<Boolean> reconfigure(Set<String> voters) {
        List<RaftPeer> peers = voters.stream().map(PeerResolver::peer).toList();
        return call(() ->
                server.setConfigurationAsync(
                        new SetConfigurationRequest(
                                client, server.getId(), group, calls.incrementAndGet(), peers)));
    }

    /**
     * Ratis transfers only to a follower that has acknowledged the last entry, and does not ask
     * again for a lost acknowledgement. So a failed attempt appends an entry for the next one.
     */
    public CompletableFuture<Boolean> transferLeadership(String peer) {
        return resign(RaftPeerId.valueOf(peer))
                .thenComposeAsync(moved ->
                        moved || !isLeader()
                                ? CompletableFuture.completedFuture(moved)
                                : resumeAfterFailedTransfer())
                // A transfer, a write and a resignation; the write has no time limit in Ratis.
                .completeOnTimeout(false, 3 * TRANSFER_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * If its request to the successor fails at once, Ratis keeps the transfer pending and refuses
     * all writes until the next election.
     */
    private CompletableFuture<Boolean> resumeAfterFailedTransfer() {
        return appendNoOp()
                .thenComposeAsync(written ->
                        written || !isLeader()
                                ? CompletableFuture.completedFuture(false)
                                : stepDown().thenApply(_ -> false));
    }

    /** Commits an entry that changes nothing. */
    public CompletableFuture<Boolean> appendNoOp() {
        return submit(Command.NO_OP);
    }

    /** Unlike a transfer, this also works during a change of voters, which it aborts. */
    public CompletableFuture<Boolean> stepDown() {
        return resign(null);
    }

    /** Needs no write of the local disk. Without a successor, the followers elect one. */
    CompletableFuture<Boolean> resign(@Nullable RaftPeerId successor) {
        return call(() ->
                server.transferLeadershipAsync(
                        new TransferLeadershipRequest(
                                client,
                                server.getId(),
                                group,
                                calls.incrementAndGet(),
                                successor,
                                TRANSFER_MILLIS)));
    }

    /** Starts an election although the leader is alive, as if it had transferred its role. */
    public boolean campaign(String leader) {
        TermIndex last =
                Objects.requireNonNullElse(
                        division.getRaftLog().getLastEntryTermIndex(),
                        machine().getLastAppliedTermIndex());
        RaftRpcRequestProto.Builder header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(leader))
                        .setReplyId(server.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group));
        try {
            return server.startLeaderElection(
                            StartLeaderElectionRequestProto.newBuilder()
                                    .setServerRequest(header)
                                    .setLeaderLastEntry(last.toProto())
                                    .build())
                    .getServerReply()
                    .getSuccess();
        } catch (IOException notRunning) {
            return false;
        }
    }

    /** Takes a snapshot and purges the log before it. */
    public CompletableFuture<Boolean> snapshot() {
        return call(() ->
                        server.snapshotManagementAsync(
                                SnapshotManagementRequest.newCreate(
                                        client,
                                        server.getId(),
                                        group,
                                        calls.incrementAndGet(),
                                        SNAPSHOT_MILLIS,
                                        1)))
                .thenCompose(taken -> purgeLog().handle((_, _) -> taken));
    }

    /**
     * Deletes the log before the snapshot, except recent entries that a follower lacks: a dead
     * follower must not keep the log, and one that is in sync must not need a snapshot.
     */
    CompletableFuture<Long> purgeLog() {
        return CompletableFuture.supplyAsync(this::purgeableIndex)
                .thenCompose(division.getRaftLog()::purge);
    }

    private long purgeableIndex() {
        Map<String, Long> lag = lag();
        long applied = appliedIndex();
        long kept =
                configuration().voters().stream()
                        .mapToLong(voter -> lag.getOrDefault(voter, Long.MAX_VALUE))
                        .max()
                        .orElse(0);
        // One more, because an append names the entry before its first.
        return Math.min(
                machine().snapshots().index(), applied - Math.min(kept, 2 * IN_SYNC_LAG) - 1);
    }

    CompletableFuture<Boolean> submit(Command command) {
        RaftClientRequest request =
                RaftClientRequest.newBuilder()
                        .setClientId(client)
                        .setServerId(server.getId())
                        .setGroupId(group)
                        .setCallId(calls.incrementAndGet())
                        .setMessage(Message.valueOf(command.encode()))
                        .setType(RaftClientRequest.writeRequestType())
                        .build();
        // The server would pass the request to another thread and wait for it there.
        return call(() ->
                ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(request));
    }

    /**
     * Whether a request succeeded. Callers look at the group again and retry, whatever the cause.
     */
    private static CompletableFuture<Boolean> call(
            CheckedSupplier<CompletableFuture<RaftClientReply>, IOException> request) {
        try {
            return request.get().handle((reply, failure) -> failure == null && reply.isSuccess());
        } catch (IOException | RuntimeException e) { // Ratis reports a closed log as unchecked
            return CompletableFuture.completedFuture(false);
        }
    }

    /** Bytes of a snapshot that is being received. */
    public long incomingBytes() {
        try {
            return machine().snapshots().incomingBytes();
        } catch (IOException installedMeanwhile) {
            return 0;
        }
    }

    /** Makes the writer respect the disks of these nodes. */
    public void setFollowersNearlyFull(List<String> nodes) {
        followersNearlyFull = nodes;
    }

    long freeBytes() {
        return followersNearlyFull.isEmpty() ? localFreeBytes() : 0;
    }

    /** The nodes that are the only reason why the writer lacks space. */
    String nodesNearlyFull() {
        return followersNearlyFull.isEmpty() || localFreeBytes() < machine().settings().reserve()
                ? ""
                : String.join(", ", followersNearlyFull);
    }

    private long localFreeBytes() {
        return machine().settings().directory().toFile().getUsableSpace();
    }

    /** Copies what this replica has applied, as a store. */
    public void backup(Path target) {
        machine().database().backup(target);
    }

    /** Shortens a {@link #backup} that follows. */
    public void flush() {
        machine().database().flush();
    }

    /** Pauses the application of entries, by their index. */
    public WriteGate gate() {
        return machine().gate();
    }

    /** The last entry that this replica knows to be committed; it has applied no later one. */
    public long committedIndex() {
        return Math.max(division.getRaftLog().getLastCommittedIndex(), machine().state().index());
    }

    /**
     * Copies the store as of an index, beyond which the {@link #gate} must hold entries back. False
     * if the replica does not get there in time, or a snapshot has taken it further.
     */
    public boolean backupAt(long index, Duration patience, Path target) {
        long deadline = System.nanoTime() + patience.toNanos();
        while (Math.max(appliedIndex(), machine().state().index()) < index) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            LockSupport.parkNanos(1_000_000);
        }
        backup(target);
        return machine().state().index() <= index;
    }
}
