package io.rotamq.server.cluster.rebalance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.rotamq.server.cluster.rebalance.ClientDistribution.Load;
import io.rotamq.server.monitoring.status.RebalanceStatus;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpreadTest {
    @Test
    void theFullestNodesGiveTheirSurplusAndShareTheRate() {
        ClientDistribution distribution =
                distribution(ready("n1", 525), ready("n2", 975), ready("n3", 0));

        assertThat(distribution.plan("100/s", 100))
                .containsExactly(
                        entry("n2", new RebalanceOrder(false, 1, 975, 475, "100/s", 95)),
                        entry("n1", new RebalanceOrder(false, 1, 525, 25, "100/s", 5)),
                        entry("n3", new RebalanceOrder(false, 1, 0, 0, "100/s", 0)));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0, 0, true",
        "1, 0, 0, true",
        "2, 0, 0, false",
        "525, 500, 475, true",
        "526, 500, 474, false"
    })
    void aFewClientsTooManyCountAsEven(long first, long second, long third, boolean even) {
        assertThat(
                        distribution(ready("n1", first), ready("n2", second), ready("n3", third))
                                .isEven())
                .isEqualTo(even);
    }

    @Test
    void nodesThatAreLeftOutNeitherGiveNorCount() {
        ClientDistribution distribution =
                distribution(
                        ready("n1", 90),
                        ready("n2", 10),
                        new Load("n3", null, "does not reply", RebalanceStatus.NONE),
                        new Load("n4", 900L, "is draining", RebalanceStatus.NONE));

        assertThat(distribution.plan("1/s", 1)).containsOnlyKeys("n1", "n2");
        assertThat(distribution.plan("1/s", 1).values())
                .extracting(RebalanceOrder::surplus)
                .containsExactly(40, 0);
    }

    @Test
    void aPassWaitsForItsClientsButNotForEver() {
        assertThat(after(30, 14_999).view().state()).isEqualTo("waiting");
        assertThat(after(50, 0).view().state()).isEqualTo("idle");
        assertThat(after(30, 15_000).view().state()).isEqualTo("idle");
        assertThat(after(30, 15_000).view().missing()).isEqualTo(20);
    }

    @Test
    void theFiguresOfAnEarlierPassAreNotShownWithALaterOne() {
        ClientDistribution distribution =
                distribution(tookPart("n1", 50, 2, 80, 30, 0), tookPart("n2", 80, 1, 99, 9, 0));

        assertThat(distribution.view().disconnected()).isEqualTo(30);
        assertThat(distribution.view().nodes().getLast().before()).isNull();
        assertThat(distribution.plan("1/s", 1).values()).allMatch(order -> order.pass() == 3);
    }

    /** n1 has disconnected 50 of its 100 clients. */
    private static ClientDistribution after(long arrived, long idleMillis) {
        return distribution(
                tookPart("n1", 50, 1, 100, 50, idleMillis),
                tookPart("n2", arrived, 1, 0, 0, 60_000));
    }

    private static Load tookPart(
            String node, long clients, long pass, long before, int disconnected, long idleMillis) {
        return new Load(
                node,
                clients,
                null,
                new RebalanceStatus(pass, "1/s", before, disconnected, 0, 0, false, idleMillis));
    }

    private static Load ready(String node, long clients) {
        return new Load(node, clients, null, RebalanceStatus.NONE);
    }

    private static ClientDistribution distribution(Load... nodes) {
        return new ClientDistribution(List.of(nodes));
    }
}
