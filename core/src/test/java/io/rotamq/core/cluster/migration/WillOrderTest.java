package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.SimRegistries;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A device retains "online" when it has connected, and its will retains "offline". */
class WillOrderTest {
    private static final Will OFFLINE =
            new Will(
                    TopicName.of("status"),
                    "offline".getBytes(StandardCharsets.UTF_8),
                    1,
                    true,
                    0,
                    -1,
                    new byte[0]);

    private ClusterWorld world;
    private ClusterClient witness;

    private void start(long seed) {
        world = new ClusterWorld(seed, 1, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
        witness = world.box("n3").client(0, "witness");
        world.settle();
        witness.subscribe("status", 1);
        world.settle();
    }

    private ClusterClient connect(String node, long expiry) {
        return new ClusterClient(world.box(node).node, 0, "device")
                .connect(100, expiry, expiry == 0, OFFLINE);
    }

    /** Publishes in the step in which the CONNACK arrives. */
    private void announce(ClusterClient device) {
        for (int i = 0; i < 1_000 && device.connack == null; i++) {
            world.work(1);
        }
        for (int i = 0; i < 100 && device.connack == null; i++) {
            world.pass(50);
        }
        assertThat(device.connack.reasonCode()).isEqualTo(ReasonCode.SUCCESS);
        device.retain("status", 1, "online");
    }

    /** Until then n1 cannot give the session away, so n2 refuses the client. */
    private ClusterClient announceOnceN1HasTheRegistry() {
        ClusterClient refused = connect("n2", 3_600);
        world.pass(11_000);
        assertThat(refused.connack.reasonCode()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        world.box("n1").registry.heal();
        world.pass(3_000);
        ClusterClient device = connect("n2", 3_600);
        announce(device);
        return device;
    }

    private void assertRetainedOnline(int steps) {
        world.pass(5_000);
        ClusterClient reader = world.box("n2").client(0, "reader");
        world.settle();
        reader.subscribe("status", 1);
        world.settle();
        assertThat(reader.news()).as("retained, after %d steps", steps).containsExactly("online");
    }

    private void assertOnline(int steps) {
        assertRetainedOnline(steps);
        assertThat(witness.news()).as("after %d steps", steps).containsExactly("offline", "online");
    }

    @ParameterizedTest
    @CsvSource({"n1, 0", "n1, 3600", "n2, 0", "n2, 3600"})
    void theWillOfAConnectionThatIsTakenOverComesFirst(String node, long expiry) {
        start(1);
        connect("n1", expiry);
        world.settle();

        announce(connect(node, expiry));

        assertOnline(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWillThatHasNotReachedTheRegistryComesFirst(boolean dropped) {
        start(1);
        ClusterClient withoutWill =
                new ClusterClient(world.box("n1").node, 0, "device").connect(100, 3_600);
        world.settle();
        withoutWill.drop();
        world.settle();
        world.box("n1").registry.partition();
        ClusterClient first = connect("n1", 3_600);
        world.pass(100);
        assertThat(first.connack.sessionPresent()).isTrue();
        if (dropped) {
            first.drop();
            world.pass(100);
        }

        announceOnceN1HasTheRegistry();

        assertRetainedOnline(0);
        assertThat(witness.news()).containsExactlyInAnyOrder("offline", "online");
    }

    @ParameterizedTest
    @CsvSource({"n1, 0", "n1, 3600", "n2, 0", "n2, 3600"})
    void theWillOfAConnectionThatHasJustBrokenComesFirst(String node, long expiry) {
        for (int steps = 0; steps < 30; steps++) {
            start(steps);
            ClusterClient first = connect("n1", expiry);
            world.settle();
            first.drop();
            world.work(steps);

            announce(connect(node, expiry));

            assertOnline(steps);
        }
    }

    @ParameterizedTest
    @CsvSource({"0", "2", "3600"})
    void theWillFromBeforeARestartComesFirst(long expiry) {
        for (int steps = 0; steps < 60; steps++) {
            start(steps);
            connect("n1", expiry);
            world.settle();
            ClusterWorld.Box killed = world.box("n1");
            world.kill("n1");
            world.restart("n1", killed);
            world.work(steps);

            announce(connect("n1", expiry));

            assertOnline(steps);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 10000", "3600, 0", "3600, 10000"})
    void aClientThatReturnedWhileTheRegistryWasAwayReconnectsAfterItsWill(long expiry, long away) {
        start(1);
        connect("n1", expiry);
        world.settle();
        world.boxes().forEach(box -> box.registry.partition());
        world.pass(away);
        ClusterClient device = connect("n1", expiry);
        announce(device);
        world.pass(1_000);
        assertThat(witness.news()).containsExactly("online");

        world.boxes().forEach(box -> box.registry.heal());
        world.pass(10_000);
        assertThat(device.isClosed()).isTrue();
        assertThat(witness.news()).containsOnly("offline");
        ClusterClient again = connect("n1", expiry);
        announce(again);
        world.pass(10_000);

        assertThat(again.isClosed()).isFalse();
        assertThat(witness.news()).containsExactly("online");
    }

    /**
     * n1 has a fast clock, and publishes the will of a clean session while no other node hears it.
     */
    private ClusterClient returnBeforeTheWillIsHeard() {
        start(1);
        world.box("n1").skew = 60_000;
        ClusterClient first = connect("n1", 0);
        world.settle();
        world.links.cut("n1", "n2");
        world.links.cut("n1", "n3");
        first.drop();
        world.pass(500);
        return connect("n2", 3_600);
    }

    private void healN1() {
        world.links.heal("n1", "n2");
        world.links.heal("n1", "n3");
        world.box("n1").registry.heal();
        world.pass(3_000);
    }

    private void assertOnlineAfterReconnect(ClusterClient device, long expiry) {
        assertThat(device.isClosed()).isTrue();
        ClusterClient again = connect("n2", expiry);
        announce(again);
        assertRetainedOnline(0);
        assertThat(again.isClosed()).isFalse();
        assertThat(witness.news()).endsWith("online");
    }

    @Test
    void aClientReconnectsIfItsEarlierWillWinsByAFastClock() {
        ClusterClient device = returnBeforeTheWillIsHeard();
        announce(device);
        healN1();
        assertOnlineAfterReconnect(device, 3_600);
    }

    @Test
    void aClientReconnectsAfterTheWillOfANodeThatHadLostItsSession() {
        start(1);
        connect("n1", 0);
        world.settle();
        world.box("n1").registry.partition();
        world.links.cut("n1", "n2");
        world.links.cut("n1", "n3");
        ClusterClient device = connect("n2", 0);
        announce(device);
        ClusterClient abandoned = connect("n1", 0);
        world.pass(500);
        abandoned.drop();

        healN1();

        assertOnlineAfterReconnect(device, 0);
    }

    @Test
    void aClientStaysIfTheWillReplacesTheStatusOfAnEarlierConnection() {
        ClusterClient earlier = returnBeforeTheWillIsHeard();
        announce(earlier);
        world.pass(100);
        ClusterClient device = connect("n2", 3_600);
        world.pass(100);

        healN1();
        announce(device);

        assertRetainedOnline(0);
        assertThat(device.isClosed()).isFalse();
    }

    @Test
    void aClientStaysIfAnotherClientReplacesItsStatus() {
        start(1);
        ClusterClient device = connect("n1", 3_600);
        announce(device);
        world.pass(100);

        witness.retain("status", 1, "retired");
        world.pass(100);

        assertThat(device.isClosed()).isFalse();
    }

    @Test
    void anUnrecordedWillComesFirstEvenIfItsSessionHasEnded() {
        start(1);
        new ClusterClient(world.box("n1").node, 0, "device").connect(100, 0);
        world.settle();
        world.box("n1").registry.partition();
        ClusterClient first = connect("n1", 0);
        world.pass(100);
        first.drop();
        world.pass(100);

        ClusterClient device = connect("n2", 0);
        announce(device);
        world.pass(500);
        world.box("n1").registry.heal();

        assertRetainedOnline(0);
        assertThat(device.isClosed()).isFalse();
    }

    /** The peers' disks stall while they publish the first will, so n1 cannot record another. */
    @Test
    void anUnrecordedWillComesFirstAfterItsNodeWasPresumedDead() {
        start(1);
        connect("n1", 3_600);
        world.settle();
        world.boxes().forEach(box -> box.storing = box.name.equals("n1"));
        world.box("n1").registry.partition();
        world.box("n1").registry.expireLease();
        world.pass(3_000);
        byte[] payload = "gone".getBytes(StandardCharsets.UTF_8);
        Will second = new Will(OFFLINE.topic(), payload, 1, true, 0, -1, new byte[0]);
        announce(
                new ClusterClient(world.box("n1").node, 0, "device")
                        .connect(100, 3_600, false, second));
        world.box("n1").registry.heal();
        world.pass(1_000);
        world.box("n1").registry.partition();
        world.boxes().forEach(box -> box.storing = true);
        world.pass(100);

        ClusterClient device = announceOnceN1HasTheRegistry();
        assertRetainedOnline(0);
        assertThat(device.isClosed()).isFalse();
        assertThat(witness.news()).containsOnlyOnce("offline", "gone");
    }

    /** Without the registry, n1 promises the session before it has decided on the will. */
    @Test
    void aWillStaysClaimedUntilThePreviousNodeHasDecided() {
        start(1);
        connect("n1", 3_600);
        world.settle();
        world.box("n1").registry.partition();
        connect("n2", 3_600);
        world.pass(1_000);
        world.links.jam("n1", "n2");
        world.box("n2").registry.partition();
        world.box("n2").registry.expireLease();
        world.box("n1").registry.heal();
        world.pass(500);

        ClusterClient device = connect("n1", 3_600);
        world.pass(500);
        assertThat(device.connack).as("before the will").isNull();
        world.links.release("n1", "n2");
        world.box("n2").registry.heal();
        world.pass(40_000);
        announce(connect("n1", 3_600));

        assertOnline(0);
    }

    /** The will's claim is retried every 500 ms, and the client is back before the next attempt. */
    @Test
    void aClientReconnectsAfterALateWillAtTheNodeThatHadLostItsSession() {
        start(1);
        connect("n1", 0);
        world.settle();
        world.box("n1").registry.partition();
        world.links.cut("n1", "n2");
        ClusterClient elsewhere = connect("n2", 0);
        announce(elsewhere);
        world.pass(SimRegistries.PATIENCE);
        ClusterClient stale = connect("n1", 0);
        world.settle();
        stale.drop();
        world.pass(2 * SimRegistries.TIMEOUT + 100);
        world.links.heal("n1", "n2");
        world.box("n1").registry.heal();
        world.pass(100);

        ClusterClient device = connect("n1", 0);
        announce(device);
        world.pass(1_000);

        assertOnlineAfterReconnect(device, 0);
    }
}
