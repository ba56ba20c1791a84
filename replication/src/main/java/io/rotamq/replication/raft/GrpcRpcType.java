package io.rotamq.replication.raft;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ratis' gRPC transport with a {@link BatchingAppender}. Ratis loads this class by name.
 *
 * <p>Ratis' Netty transport could not talk to released nodes. The handlers stay off gRPC's event
 * loop, where one replica that waits for its disk would stall the heartbeats of all groups.
 */
public final class GrpcRpcType implements RpcType {
    @Override
    public String name() {
        return GrpcRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        Map<LeaderState, ReplyOrder> terms = Collections.synchronizedMap(new WeakHashMap<>());
        return new GrpcFactory(parameters) {
            @Override
            public LogAppender newLogAppender(
                    RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                ReplyOrder replies = terms.computeIfAbsent(leader, _ -> new ReplyOrder());
                return new BatchingAppender(server, leader, follower, replies);
            }
        };
    }
}
