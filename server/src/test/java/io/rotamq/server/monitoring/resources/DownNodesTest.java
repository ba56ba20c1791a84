package io.rotamq.server.monitoring.resources;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.monitoring.resources.DownNodes.Down;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DownNodesTest {
    private static final Instant START = Instant.parse("2026-01-31T08:00:00Z");
    private static final Instant SOON = START.plusSeconds(5);
    private static final Instant LATER = SOON.plus(DownNodes.REMEMBERED).plusSeconds(1);
    private static final Down N2 = new Down("n2", "2026-01-31T08:00:00Z");

    private final Set<String> stopped = new HashSet<>();
    private final DownNodes nodes = new DownNodes(stopped::contains);

    private void leavesEtcdAfter(int unreachableSamples) {
        nodes.sample(Map.of("n2", true), START);
        for (int i = 0; i < unreachableSamples; i++) {
            nodes.sample(Map.of("n2", false), SOON);
        }
    }

    @Test
    void missesAnExpectedNodeUntilItReturnsOrIsRemoved() {
        stopped.add("n2");
        leavesEtcdAfter(0);
        List<String> expected = List.of("n2", "n3");

        assertThat(nodes.find(Map.of(), expected, List.of(), LATER))
                .containsExactly(N2, new Down("n3", null));
        assertThat(nodes.find(Map.of("n2", true), expected, List.of("n3"), LATER)).isEmpty();
    }

    @Test
    void missesAnUnlistedNodeForAnHourAfterItsCrash() {
        leavesEtcdAfter(2);

        assertThat(nodes.find(Map.of(), List.of(), List.of(), SOON)).containsExactly(N2);
        assertThat(nodes.find(Map.of(), List.of(), List.of(), LATER)).isEmpty();
    }

    @Test
    void missesAnUnlistedNodeThatLostItsLeaseBeforeItsLink() {
        leavesEtcdAfter(0);

        assertThat(nodes.find(Map.of(), List.of(), List.of(), SOON)).containsExactly(N2);
    }

    @Test
    void doesNotMissAnUnlistedNodeThatWasStopped() {
        stopped.add("n2");
        leavesEtcdAfter(1);

        assertThat(nodes.find(Map.of(), List.of(), List.of(), SOON)).isEmpty();
    }
}
