package io.rotamq.replication.raft;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** Records an appender's requests and their replies, which Ratis shows only to the leader. */
record ReplyObserver(LeaderState leader, AppendsInFlight inFlight) implements LeaderState {
    @Override
    public AppendEntriesRequestProto newAppendEntriesRequestProto(
            FollowerInfo follower,
            List<LogEntryProto> entries,
            @Nullable TermIndex previous,
            long callId) {
        if (!entries.isEmpty()) {
            inFlight.sent(callId);
        }
        return leader.newAppendEntriesRequestProto(follower, entries, previous, callId);
    }

    @Override
    public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
        if (!reply.getIsHearbeat()) {
            inFlight.answered(
                    reply.getServerReply().getCallId(),
                    reply.getResult() == AppendResult.INCONSISTENCY,
                    System.nanoTime());
        }
        leader.onAppendEntriesReply(appender, reply);
    }

    @Override
    public void restart(LogAppender appender) {
        leader.restart(appender);
    }

    @Override
    public void checkHealth(FollowerInfo follower) {
        leader.checkHealth(follower);
    }

    @Override
    public boolean onFollowerTerm(FollowerInfo follower, long term) {
        return leader.onFollowerTerm(follower, term);
    }

    @Override
    public void onFollowerCommitIndex(FollowerInfo follower, long commitIndex) {
        leader.onFollowerCommitIndex(follower, commitIndex);
    }

    @Override
    public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
        leader.onFollowerSuccessAppendEntries(follower);
    }

    @Override
    public boolean isFollowerBootstrapping(FollowerInfo follower) {
        return leader.isFollowerBootstrapping(follower);
    }
}
