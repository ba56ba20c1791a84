package io.rotamq.cluster;

import static io.rotamq.cluster.Node.until;
import static io.rotamq.cluster.Node.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An etcd of three members. */
class EtcdMembersIT {
    @TempDir private Path directory;
    private List<EtcdProcess> members;
    private EtcdSettings settings;

    @BeforeEach
    void start() {
        members = EtcdProcess.cluster(directory, 3);
        settings = EtcdSettings.of(members.stream().map(EtcdProcess::endpoint).toList());
    }

    @AfterEach
    void stop() {
        members.forEach(EtcdProcess::close);
    }

    @Test
    void goesToTheNextMemberWhenItsOwnIsKilled() {
        try (Node node = Node.of(settings)) {
            node.put("leased", "1", true);
            used(node).kill();
            until(() -> node.replica.snapshots() >= 2);
            node.put("later", "1", false);
            until(() -> node.replica.values().equals(Map.of("leased", "1", "later", "1")));
            assertThat(node.replica.leasesLost()).isZero();
        }
    }

    @Test
    void leavesAMemberThatStandsStill() {
        try (Node node = Node.of(settings)) {
            node.put("leased", "1", true);
            used(node).suspend();
            until(() -> node.replica.snapshots() >= 2);
            node.put("later", "1", false);
            assertThat(node.replica.leasesLost()).isZero();
        }
    }

    @Test
    void isUnreachableWithoutAQuorumAndServesAgainWithOne() {
        try (Node node = Node.of(settings)) {
            node.put("a", "1", false);
            EtcdProcess last = used(node);
            List<EtcdProcess> others = members.stream().filter(each -> each != last).toList();
            others.forEach(EtcdProcess::kill);
            within(Duration.ofSeconds(10), () -> !node.isServing());
            until(() -> !node.replica.outdated().isEmpty());
            others.getFirst().restart();
            until(node::isServing);
            node.put("b", "1", true);
            until(() -> node.replica.values().equals(Map.of("a", "1", "b", "1")));
        }
    }

    /** The one that the node talks to: not always the first, if that was slow to start. */
    private EtcdProcess used(Node node) {
        String endpoint = node.registry.statistics().endpoint();
        return members.stream()
                .filter(each -> each.endpoint().endsWith(endpoint))
                .findFirst()
                .orElseThrow();
    }
}
