package io.rotamq.replication.raft;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.RaftServer;

/**
 * How far a leader and its followers have synced the log. Ratis commits nothing that the leader
 * itself has not synced.
 *
 * @param synced the leader's own last entry on disk
 * @param followers none unless the replica leads
 */
record LeaderProgress(long synced, int voters, List<Follower> followers) {
    record Follower(String id, long synced) {}

    /** Takes no lock, which a thread that waits for the disk could hold. */
    static LeaderProgress of(RaftServer.Division division) {
        long synced = division.getRaftLog().getFlushIndex();
        long[] indexes = division.getInfo().getFollowerMatchIndices();
        if (indexes == null) {
            return new LeaderProgress(synced, 0, List.of());
        }
        // Both are in the order of the leader's appenders.
        List<ServerRpcProto> peers =
                division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        return new LeaderProgress(
                synced,
                division.getRaftConf().getCurrentPeers().size(),
                indexes.length != peers.size()
                        ? List.of()
                        : IntStream.range(0, indexes.length)
                                .mapToObj(
                                        i -> new Follower(Replica.peerId(peers.get(i)), indexes[i]))
                                .toList());
    }

    /** Any one of the followers that have an entry, if they are a majority without the leader. */
    Optional<String> majorityWith(long index) {
        List<Follower> have = followers.stream().filter(each -> each.synced() >= index).toList();
        return 2 * have.size() > voters ? Optional.of(have.getFirst().id()) : Optional.empty();
    }
}
