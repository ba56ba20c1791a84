package io.rotamq.replication.raft;

import io.rotamq.storage.CpuLoad;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader's log to one follower. An append costs both sides about the same CPU whatever
 * its size, and a commit needs only a majority. So while the machine is busy, a follower that
 * replied after the majority gets its entries in batches. If one of the majority stalls, the next
 * batch is answered first, and the two change places.
 */
final class BatchingAppender extends GrpcLogAppender {
    /** The time between two batches, and so the most that a commit can be delayed. */
    private static final long INTERVAL_MILLIS = 40;

    /** The share of busy processors from which CPU is worth that risk of a delay. */
    private static final double BUSY = 0.3;

    /** A follower that lacks more entries than this is catching up, and gets them at once. */
    private static final long MAX_BATCH = 64;

    private final ReplyOrder replies;
    private final AppendsInFlight inFlight;

    /** Whether this appender's thread wakes by itself when the next batch is due. */
    private volatile boolean batching;

    BatchingAppender(
            RaftServer.Division server,
            LeaderState leader,
            FollowerInfo follower,
            ReplyOrder replies) {
        AppendsInFlight appends = new AppendsInFlight();
        super(server, new ReplyObserver(leader, appends), follower);
        this.replies = replies;
        inFlight = appends;
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(
            long callId, boolean heartbeat) throws RaftLogIOException {
        if (heartbeat || !inFlight.isDraining(System.nanoTime())) {
            return super.newAppendEntriesRequest(callId, heartbeat);
        }
        return getHeartbeatWaitTimeMs() > 0 ? null : super.newAppendEntriesRequest(callId, true);
    }

    /** Ratis also calls this at each reply and each change of a commit index. */
    @Override
    public void notifyLogAppender() {
        boolean late = isRunning() && isLate(); // a closed log cannot be asked
        if (!isRunning() || (shouldSendAppendEntries() && !(batching && late))) {
            super.notifyLogAppender();
        }
    }

    @Override
    public long getWaitTimeMs() {
        if (inFlight.isDraining(System.nanoTime())) {
            return Math.min(INTERVAL_MILLIS, getHeartbeatWaitTimeMs());
        }
        long due = INTERVAL_MILLIS - getFollower().getLastRpcSendTime().elapsedTimeMs();
        batching = due > 0 && isLate() && CpuLoad.at(System.nanoTime()) >= BUSY;
        return batching ? Math.min(due, getHeartbeatWaitTimeMs()) : super.getWaitTimeMs();
    }

    private boolean isLate() {
        FollowerInfo follower = getFollower();
        return !getLeaderState().isFollowerBootstrapping(follower)
                && getRaftLog().getNextIndex() - follower.getNextIndex() <= MAX_BATCH
                && replies.isLate(
                        follower.getId().toString(),
                        follower.getMatchIndex(),
                        getServer().getRaftConf().getCurrentPeers().size());
    }
}
