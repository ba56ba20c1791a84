package io.rotamq.cluster.supervisor;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AlarmMember;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The administrative calls to one etcd member. They block. */
record EtcdAdmin(Connections connections, Peer member) {
    private static final Duration CHANGE = Duration.ofSeconds(10);
    private static final Duration CHORE = Duration.ofMinutes(2);
    private static final long NO_MEMBER = 0;

    /** etcd's API tells its errors apart by their descriptions. */
    private static final String NO_SUCH_SUCCESSOR = "etcdserver: bad leader transferee";

    /** A member's name is empty in etcd until it has started. */
    record Member(long id, String name, String url, boolean learner) {
        boolean isAt(Peer peer) {
            return url.equals(peer.url(Peer.Port.ETCD_PEER));
        }

        /** The peer that runs it. */
        Peer peer() {
            int colon = url.lastIndexOf(':');
            int first = Integer.parseInt(url.substring(colon + 1)) - Peer.Port.ETCD_PEER.from(0);
            return new Peer(
                    name.isEmpty() ? Long.toHexString(id) : name,
                    url.substring(0, colon).replaceAll("^https?://|[\\[\\]]", ""),
                    first);
        }
    }

    StatusResponse status() throws IOException {
        return call(
                MaintenanceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                Connections.TIMEOUT);
    }

    /** A linearizable read, which fails without a quorum. */
    void read(Duration timeout) throws IOException {
        call(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build(),
                timeout);
    }

    /** Fails without a quorum. The read before it makes the member's list a current one. */
    List<Member> members() throws IOException {
        read(Connections.TIMEOUT);
        return members(
                call(
                                ClusterGrpc.getMemberListMethod(),
                                MemberListRequest.getDefaultInstance(),
                                Connections.TIMEOUT)
                        .getMembersList());
    }

    /** A learner has no vote, so one that fails to start costs no quorum. Returns all members. */
    List<Member> addLearner(Peer peer) throws IOException {
        MemberAddRequest request =
                MemberAddRequest.newBuilder()
                        .addPeerURLs(peer.url(Peer.Port.ETCD_PEER))
                        .setIsLearner(true)
                        .build();
        return members(call(ClusterGrpc.getMemberAddMethod(), request, CHANGE).getMembersList());
    }

    /** Fails until the learner has caught up. */
    void promote(long id) throws IOException {
        call(
                ClusterGrpc.getMemberPromoteMethod(),
                MemberPromoteRequest.newBuilder().setID(id).build(),
                CHANGE);
    }

    void remove(long id) throws IOException {
        call(
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(id).build(),
                CHANGE);
    }

    /**
     * Whether this member takes itself for the leader. Its status would wait for its disk. A move
     * of the leadership to nobody does not, and is always refused, for one of two reasons.
     */
    boolean leads() throws IOException {
        try {
            moveLeader(NO_MEMBER);
            return true;
        } catch (IOException e) {
            Status refusal = Status.fromThrowable(e);
            if (refusal.getCode() != Status.Code.FAILED_PRECONDITION) {
                throw e;
            }
            return NO_SUCH_SUCCESSOR.equals(refusal.getDescription());
        }
    }

    /** Fails unless this member leads. Returns when it knows that the other does. */
    void moveLeader(long id) throws IOException {
        call(
                MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder().setTargetID(id).build(),
                Connections.TIMEOUT);
    }

    void compact(long revision) throws IOException {
        call(
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(),
                CHORE);
    }

    void defragment() throws IOException {
        call(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance(), CHORE);
    }

    /** Also the other members': one that is still full raises its alarm again. */
    void disarmSpaceAlarms() throws IOException {
        for (AlarmMember alarm :
                call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance(), CHANGE)
                        .getAlarmsList()) {
            if (alarm.getAlarm() == AlarmType.NOSPACE) {
                call(
                        MaintenanceGrpc.getAlarmMethod(),
                        AlarmRequest.newBuilder()
                                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                                .setMemberID(alarm.getMemberID())
                                .setAlarm(AlarmType.NOSPACE)
                                .build(),
                        CHANGE);
            }
        }
    }

    private <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration timeout)
            throws IOException {
        return connections.etcd(member, method, request, timeout);
    }

    private static List<Member> members(List<io.etcd.jetcd.api.Member> listed) {
        return listed.stream()
                .map(each ->
                        new Member(
                                each.getID(),
                                each.getName(),
                                each.getPeerURLs(0),
                                each.getIsLearner()))
                .toList();
    }
}
