package io.rotamq.replication.raft;

import io.rotamq.mqtt.Internal;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ratis' gRPC transport, whose senders are woken only when they have something to send. Ratis also
 * wakes them at each reply and each change of a commit index. It loads this class by name.
 */
@Internal
public final class GrpcRpcType implements RpcType {
    @Override
    public String name() {
        return GrpcRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new GrpcFactory(parameters) {
            @Override
            public LogAppender newLogAppender(
                    RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                return new Appender(server, leader, follower);
            }
        };
    }

    private static final class Appender extends GrpcLogAppender {
        Appender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
            super(server, leader, follower);
        }

        @Override
        public void notifyLogAppender() {
            if (!isRunning() || shouldSendAppendEntries()) {
                super.notifyLogAppender();
            }
        }
    }
}
