package io.rotamq.core.publish.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.NodeInternals;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.GroupSettings;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replicated node retires once its peers have every retained change that it can give them. */
class RetainedHandOverTest {
    private final ClusterWorld world = new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true);
    private int clients;

    @BeforeEach
    void start() {
        world.cluster = new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, true);
        List.of("n1", "n2", "n3").forEach(world::start);
        world.pass(200);
    }

    private ClusterClient connect(String node) {
        ClusterClient client = world.box(node).client(0, "client-" + clients++);
        world.pass(200);
        return client;
    }

    private void retain(String node, String payload) {
        connect(node).retain("t", 1, payload);
        world.settle();
    }

    private List<String> replayed(String node) {
        ClusterClient reader = connect(node).subscribe("t", 1);
        world.pass(100);
        return reader.news();
    }

    /** Leaves n2 waiting for a change of n1, on links that lose all changes. */
    private void advertiseWithoutSending(String payload) {
        world.links.lose(Frame.Retained.class::isInstance);
        retain("n1", payload);
        reconnect("n1", "n2");
        assertThat(world.box("n2").cluster().retained().awaits("n1")).isTrue();
    }

    private void reconnect(String from, String to) {
        world.links.cut(from, to);
        world.settle();
        world.links.heal(from, to);
        world.settle();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void retiresIfTheAwaitedVersionWasOverwritten(String writer) {
        advertiseWithoutSending("old");
        world.links.lose(null);
        retain(writer, "new");

        world.stop("n1");

        assertThat(replayed("n2")).containsExactly("new");
        assertThat(replayed("n3")).containsExactly("new");
    }

    @Test
    void retiresIfTheAwaitedTombstoneHasExpired() {
        advertiseWithoutSending("");
        world.skip(RetainedVersions.TOMBSTONE_LIFETIME);
        world.pass(2_000);
        assertThat(NodeInternals.retainedStore(world.box("n1").node).known("t")).isNull();
        world.links.lose(null);

        world.stop("n1");

        assertThat(world.box("n2").cluster().replicated().contains("n1")).isFalse();
    }

    @Test
    void staysForAsLongAsAPeerLacksItsMessage() {
        advertiseWithoutSending("only copy");
        for (int i = 0; i < 300; i++) {
            assertThat(world.goesOnStopping("n1")).isFalse();
            world.pass(100);
        }
        world.links.lose(null);

        world.stop("n1");

        assertThat(replayed("n2")).containsExactly("only copy");
        assertThat(replayed("n3")).containsExactly("only copy");
    }

    @Test
    void asksTheOtherPeersForATombstoneThatTheAdvertiserHasEvicted() {
        retain("n1", "deleted");
        advertiseWithoutSending("");
        world.skip(RetainedVersions.TOMBSTONE_LIFETIME / 2);
        // A tombstone's lifetime starts when it arrives, so that of n3 outlasts that of n1.
        world.links.lose(null);
        reconnect("n1", "n3");
        world.skip(RetainedVersions.TOMBSTONE_LIFETIME / 2);
        world.pass(2_000);
        assertThat(replayed("n2")).containsExactly("deleted");

        world.stop("n1");

        assertThat(replayed("n2")).isEmpty();
    }

    @Test
    void sendsNoDigestIfNoPeerHoldsItBack() {
        retain("n1", "value");
        assertThat(world.links.sent(Frame.RetainedDigest.class)).as("at the start").isNotEmpty();
        world.pass(10_000);

        for (int i = 0; i < 100 && !world.goesOnStopping("n1"); i++) {
            world.pass(50);
        }

        assertThat(world.boxes()).hasSize(2);
        assertThat(world.links.sent(Frame.RetainedDigest.class)).as("since then").isEmpty();
    }
}
