package io.rotamq.core.cluster.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.registry.RegistryAnnouncer;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.mqtt.ReasonCode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With one replica, messages for a stored session on another node wait on the publisher's disk. */
class StoredCopiesTest {
    private static final long LONG = 3 * ClusterWorld.SETTINGS.peerWait();

    private final ClusterWorld world =
            new ClusterWorld(1, 2, GroupSettings.DEFAULTS, false, "n1", "n2", "n3");

    private ClusterClient client(String node, String id) {
        ClusterClient client = world.box(node).client(1, id);
        world.pass(500);
        return client;
    }

    private ClusterClient subscriber(String node, String id) {
        ClusterClient client = client(node, id).subscribe("t", 2);
        world.settle();
        return client;
    }

    private void publish(ClusterClient publisher, int qos, String payload) {
        publisher.publish("t", qos, payload);
        world.pass(1_500);
    }

    private ClusterWorld.Box kill(String node) {
        ClusterWorld.Box box = world.box(node);
        world.kill(node);
        return box;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anAcknowledgedMessageSurvivesItsPublishersNodeAndKeepsItsPlace(int qos) {
        ClusterClient subscriber = subscriber("n1", "a");
        ClusterClient publisher = client("n2", "p");
        world.links.cut("n1", "n2");
        publish(publisher, qos, "1");
        assertThat(publisher.answers()).isNotEmpty();

        world.restart("n2", kill("n2"));
        publish(client("n2", "p"), qos, "2");
        world.links.heal("n1", "n2");
        world.pass(2_000);

        assertThat(subscriber.news()).containsExactly("1", "2");
        assertThat(world.dropped()).isZero();
    }

    /** The first message waits for the shard of a local subscriber, while the link comes back. */
    @Test
    void aCrashKeepsNoMessageWithoutItsPredecessor() {
        ClusterClient subscriber = subscriber("n1", "a");
        ClusterWorld.Box box = world.box("n2");
        ClusterClient local = box.client(0, "local");
        ClusterClient publisher = client("n2", "p");
        local.subscribe("t", 2);
        world.settle();
        world.links.cut("n1", "n2");
        world.settle();

        publisher.publish("t", 1, "1");
        box.shard(1).run();
        world.links.lose(Frame.NonShared.class::isInstance);
        world.links.heal("n1", "n2");
        while (world.links.step()) {
            box.shard(1).run();
        }
        box.shard(1).run();
        publisher.publish("t", 1, "2");
        publisher.publish("t", 2, "3");
        box.shard(1).run();
        box.store.run();
        world.restart("n2", kill("n2"));
        world.links.lose(null);
        world.pass(2_000);

        assertThat(subscriber.news()).isIn(List.of(), List.of("1"), List.of("1", "2"));
    }

    /** A session that has just moved skips a repeat, whose first copy may not be committed. */
    @ParameterizedTest
    @CsvSource({"0, 1", "1, 1", "0, 2", "1, 2"})
    void aRepeatIsNotConfirmedBeforeItsFirstCopy(int shard, int qos) {
        subscriber("n3", "a");
        ClusterClient moved = world.box("n1").client(shard, "a");
        ClusterClient publisher = client("n2", "p");
        moved.drop();
        world.pass(500);
        world.box("n1").storing = false;
        publish(publisher, qos, "1");
        assertThat(publisher.answers()).isNotEmpty();

        world.restart("n2", kill("n2"));
        world.pass(1_000);
        world.restart("n1", kill("n1"));
        world.pass(2_000);

        assertThat(client("n1", "a").news()).containsExactly("1");
    }

    @Test
    void aLostNodesSubscriptionsMatchUntilItReturnsAlsoOnANodeThatStartsLater() {
        subscriber("n1", "a");
        ClusterWorld.Box lost = kill("n1");
        world.pass(LONG);
        world.start("n4");
        world.pass(LONG);
        publish(client("n2", "p"), 1, "1");
        publish(client("n4", "q"), 2, "2");
        world.pass(LONG);

        world.restart("n1", lost);
        world.pass(2_000);

        assertThat(client("n1", "a").news()).containsExactlyInAnyOrder("1", "2");
        assertThat(world.dropped()).isZero();
    }

    @Test
    void theClientOfADeadNodeIsRefusedUntilThatIsBackWithItsSession() {
        subscriber("n1", "a");
        ClusterClient publisher = client("n3", "p");
        ClusterWorld.Box lost = kill("n1");
        publish(publisher, 1, "missed");
        world.pass(LONG);

        ClusterClient refused = client("n2", "a");
        world.pass(10_000);
        assertThat(refused.connack.reasonCode()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);

        world.restart("n1", lost);
        world.pass(2_000);
        ClusterClient back = client("n2", "a");
        assertThat(back.connack.sessionPresent()).isTrue();
        assertThat(back.news()).containsExactly("missed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theClientOfARemovedNodeGetsANewSession(boolean registryWiped) {
        subscriber("n1", "a");
        kill("n1");
        world.pass(5_000);
        if (registryWiped) {
            world.registries.wipe();
            world.restart("n3", kill("n3"));
            world.pass(5_000);
            assertThat(client("n3", "b").connack.reasonCode())
                    .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        }

        world.remove("n1");
        world.pass(1_000);

        for (String node : List.of("n2", "n3")) {
            assertThat(client(node, "a").connack.sessionPresent()).isEqualTo(node.equals("n3"));
        }
    }

    @Test
    void aRemovedNodeLeavesNoRouteAndNoSessionInTheRegistry() {
        new ClusterClient(world.box("n1").node, 0, "a").connect(100, 10).subscribe("t", 1);
        world.settle();
        assertThat(world.registries.values()).containsValue(RegistryAnnouncer.PERSISTENT_ROUTE);

        kill("n1");
        world.pass(5_000);
        world.remove("n1");
        world.pass(LONG);

        assertThat(world.registries.values())
                .doesNotContainKey(new RegistryKey.OfOwner("a").text())
                .doesNotContainValue(RegistryAnnouncer.PERSISTENT_ROUTE);
    }

    @Test
    void aPublishIsRefusedOnceNoMoreCanBeKept() {
        world.cluster = new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 1);
        world.start("n4");
        subscriber("n1", "a");
        ClusterClient publisher = client("n4", "p");
        kill("n1");
        world.pass(LONG);

        publish(publisher, 1, "kept");
        publish(publisher, 1, "refused");

        assertThat(publisher.answers()).containsExactly("PUBACK 1", "NO PUBACK 2");
    }

    @Test
    void messagesForALostNodeAreKeptUntilItIsRemovedAndThenCounted() {
        new ClusterClient(world.box("n1").node, 0, "a")
                .connect(100, 0xFFFF_FFFFL)
                .subscribe("t", 1);
        ClusterClient publisher = client("n2", "p");
        kill("n1");
        world.pass(LONG);
        publish(publisher, 1, "1");

        world.skip(Duration.ofDays(7).toMillis());
        world.pass(LONG);
        publish(publisher, 1, "2");
        assertThat(world.dropped()).isZero();

        world.remove("n1");
        world.pass(1_000);

        assertThat(world.box("n2").dropped(DropReason.PEER_LOST)).isEqualTo(2);
    }

    @Test
    void aNodeThatStopsBesideALostOneKeepsItsCopiesAndDeliversAfterItsRestart() {
        subscriber("n1", "a");
        ClusterWorld.Box lost = kill("n1");
        world.pass(5_000);
        publish(client("n2", "p"), 1, "1");
        for (int looks = 0; looks < 40; looks++) {
            assertThat(world.goesOnStopping("n2")).isFalse();
            world.pass(50);
        }
        ClusterWorld.Box stopped = kill("n2");
        world.restart("n1", lost);
        world.restart("n2", stopped);
        world.pass(2_000);

        assertThat(client("n1", "a").news()).containsExactly("1");
    }
}
