package io.rotamq.replication.raft;

import io.rotamq.formats.limit.UnknownPeers;
import java.net.SocketAddress;
import java.util.UUID;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Admits only Raft messages addressed to this peer. Ratis does not check that, so a wiped node at
 * its old address would answer for its former self. Ratis' client and admin services are refused.
 */
final class RecipientCheck implements ServerInterceptor {
    private final UnknownPeers unknown = new UnknownPeers();
    private final ByteString self;
    private final Function<UUID, @Nullable Replica> serving;

    /** {@code serving} gives the running replicas, whose local logs have been verified. */
    RecipientCheck(String self, Function<UUID, @Nullable Replica> serving) {
        this.serving = serving;
        this.self = ByteString.copyFromUtf8(self);
    }

    /** The connections that have sent no message for this peer yet. */
    UnknownPeers unknownPeers() {
        return unknown;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        unknown.called(remote);
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
                next.startCall(call, headers)) {
            private boolean refused;
            private boolean recognized;

            @Override
            public void onMessage(Q message) {
                if (refused) {
                    return;
                }
                RaftRpcRequestProto header = header(message);
                if (!recognized && header.getReplyId().equals(self)) {
                    recognized = true;
                    unknown.recognize(remote);
                }
                Replica recipient = recipient(header);
                if (recipient == null) {
                    refused = true;
                    call.close(
                            Status.UNAVAILABLE.withDescription("no such replica here"),
                            new Metadata());
                } else {
                    super.onMessage(toDecide(message, recipient));
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private @Nullable Replica recipient(RaftRpcRequestProto header) {
        return header.getReplyId().equals(self)
                ? serving.apply(ProtoUtils.toRaftGroupId(header.getRaftGroupId()).getUuid())
                : null;
    }

    @SuppressWarnings("unchecked") // a request for a vote stays one
    private static <Q> Q toDecide(Q message, Replica recipient) {
        return message instanceof RequestVoteRequestProto request
                ? (Q) recipient.toDecide(request)
                : message;
    }

    private static RaftRpcRequestProto header(Object message) {
        return switch (message) {
            case AppendEntriesRequestProto request -> request.getServerRequest();
            case RequestVoteRequestProto request -> request.getServerRequest();
            case InstallSnapshotRequestProto request -> request.getServerRequest();
            case StartLeaderElectionRequestProto request -> request.getServerRequest();
            default -> RaftRpcRequestProto.getDefaultInstance();
        };
    }
}
