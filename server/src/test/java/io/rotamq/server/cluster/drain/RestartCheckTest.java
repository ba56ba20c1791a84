package io.rotamq.server.cluster.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.formats.address.Peer;
import io.rotamq.replication.ReplicationStatus;
import io.rotamq.replication.ReplicationStatus.Group;
import io.rotamq.replication.ReplicationStatus.Member;
import io.rotamq.replication.ReplicationStatus.NodeState;
import io.rotamq.replication.ReplicationStatus.ReplicaState;
import io.rotamq.server.monitoring.status.Membership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether n1 can be restarted. States are given by their initials, for n1, n2 and so on. */
class RestartCheckTest {
    private final Map<String, String> health = new HashMap<>();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    3 | III   |
                    3 | LII   |
                    3 | RID   |
                    5 | IIIID |
                    3 | ILI   | n2 is not in sync
                    3 | IIR   | n3 is rebuilding its replica
                    3 | II    | a replica is missing
                    5 | IIILD | n4 is not in sync and n5 is not in sync
                    """)
    void aRaftGroupNeedsAMajorityInSyncOnOtherNodes(int replicas, String states, String cause) {
        RestartCheck.Result result = check(replicas, replicas, states, "");

        assertThat(result.obstacles())
                .isEqualTo(
                        cause == null
                                ? List.of()
                                : List.of(
                                        "the Raft group slot-0 would lose its majority, because "
                                                + cause));
        assertThat(result.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    draining: no clients left | n2 is draining
                    stopping                  | n2 is stopping
                    starting: no majority     | n2 is starting
                    failed: disk              | n2 has failed
                                              | n2 is down
                    """)
    void aReplicaInSyncDoesNotCountOnANodeThatIsAway(String state, String cause) {
        health.put("n2", state);

        assertThat(check(3, 3, "III", "SSS").obstacles())
                .hasSize(2)
                .allMatch(each -> each.endsWith(cause));
    }

    @Test
    void aDegradedNodeCounts() {
        health.put("n2", "degraded: a certificate expires");

        assertThat(check(3, 3, "III", "SSS").obstacles()).isEmpty();
    }

    @Test
    void etcdNeedsItsMajorityAlsoWithOneReplica() {
        assertThat(check(3, 1, "I", "SWS").obstacles())
                .containsExactly("etcd would lose its majority, because n2 has no serving member");
        assertThat(check(3, 1, "I", "SSA").obstacles())
                .containsExactly("etcd would lose its majority, because n3 is not a member");
        assertThat(check(5, 1, "I", "SSSSD").obstacles()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3, 1, I, SSS, 1", "3, 2, II, SSS, 1", "2, 3, II, SS, 2"})
    void whereNoNodeCanEverBeSparedItOnlyWarns(
            int nodes, int replicas, String states, String etcd, int warnings) {
        RestartCheck.Result result = check(nodes, replicas, states, etcd);

        assertThat(result.obstacles()).isEmpty();
        assertThat(result.warnings()).hasSize(warnings);
    }

    private RestartCheck.Result check(int nodes, int replicas, String states, String etcd) {
        List<ReplicationStatus.Node> all = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            all.add(new ReplicationStatus.Node(name(i), "", NodeState.UP, 1, 0));
            if (!health.containsKey(name(i))) {
                health.put(name(i), "ready");
            }
        }
        List<Member> members =
                IntStream.range(0, states.length())
                        .mapToObj(i ->
                                new Member(
                                        name(i),
                                        byInitial(ReplicaState.values(), states.charAt(i)),
                                        0))
                        .toList();
        List<SupervisorStatus.Member> voters =
                IntStream.range(0, etcd.length())
                        .mapToObj(i ->
                                new SupervisorStatus.Member(
                                        new Peer(name(i), "localhost", 7000),
                                        byInitial(SupervisorStatus.State.values(), etcd.charAt(i))))
                        .toList();
        Group group = new Group("slot-0", "n2", 1, false, members);
        return RestartCheck.of(
                new Cluster(
                        Optional.of(
                                new ReplicationStatus(
                                        replicas, "", true, all, List.of(group), List.of())),
                        Optional.of(new SupervisorStatus("", voters, 0, 0))
                                .filter(_ -> !etcd.isEmpty())),
                health);
    }

    private record Cluster(
            Optional<ReplicationStatus> replicationStatus,
            Optional<SupervisorStatus> supervisedEtcd)
            implements Membership {
        @Override
        public String node() {
            return "n1";
        }

        @Override
        public Optional<Status> status() {
            return Optional.empty();
        }
    }

    private static String name(int index) {
        return "n" + (index + 1);
    }

    private static <E extends Enum<E>> E byInitial(E[] values, char initial) {
        return List.of(values).stream()
                .filter(each -> each.name().charAt(0) == initial)
                .findFirst()
                .orElseThrow();
    }
}
