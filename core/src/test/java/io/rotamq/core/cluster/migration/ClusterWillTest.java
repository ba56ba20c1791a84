package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Wills, and what a session holds, when it changes its node just as it ends or is left. */
class ClusterWillTest {
    private static final GroupSettings KEEP =
            new GroupSettings(
                    "test",
                    Choice.DEFAULT,
                    OfflineWorkers.KEEP,
                    GroupSettings.DEFAULTS.backlog(),
                    100,
                    GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));

    private ClusterWorld world = new ClusterWorld(1, "n1", "n2", "n3");

    private static Will will(long delay) {
        byte[] payload = "gone".getBytes(StandardCharsets.UTF_8);
        return new Will(TopicName.of("w"), payload, 1, false, delay, -1, new byte[0]);
    }

    private ClusterClient witness() {
        ClusterClient witness = world.box("n3").client(0, "witness").subscribe("w", 1);
        world.settle();
        return witness;
    }

    private ClusterClient connect(String node, boolean clean, long delay) {
        return new ClusterClient(world.box(node).node, 0, "a")
                .connect(100, 3_600, clean, will(delay));
    }

    @Test
    void aDelayedWillWaitsOnWhereItsSessionIsHandedOver() {
        ClusterClient witness = witness();
        ClusterClient a = connect("n1", false, 10);
        world.settle();
        a.drop();
        world.settle();
        world.box("n1").shard(0).handOver();
        world.pass(2_000);
        world.kill("n1");
        world.pass(5_000);
        assertThat(witness.news()).isEmpty();
        world.pass(5_000);
        assertThat(witness.news()).containsExactly("gone");
    }

    @Test
    void theWillOfAClientThatWasGoneBeforeItEnteredIsForgotten() {
        ClusterClient witness = witness();
        ClusterClient a = world.box("n1").client(0, "a");
        world.settle();
        a.drop();
        connect("n2", false, 0).drop();
        world.settle();
        world.pass(1_000);
        world.kill("n2");
        world.pass(20_000);
        assertThat(witness.news()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWillIsPublishedOnceThoughItsClientIsBackElsewhereAtThatMoment(boolean clean) {
        for (int steps = 0; steps < 30; steps++) {
            world = new ClusterWorld(steps, 1, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
            ClusterClient witness = witness();
            ClusterClient a = connect("n1", false, 0);
            world.settle();
            ClusterClient back = new ClusterClient(world.box("n2").node, 0, "a");
            back.connect(100, 3_600, clean, null);
            world.work(steps);
            a.drop();
            world.settle();
            world.pass(10_000);
            assertThat(witness.news()).as("after %d steps", steps).containsExactly("gone");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void aCleanStartGivesBackOnceWhatASessionHeldThatWasJustHandedOver(String node) {
        for (int seed = 0; seed < 100; seed++) {
            world = new ClusterWorld(seed, 1, KEEP, true, "n1", "n2", "n3");
            ClusterClient a = world.box("n1").client(0, "a").subscribe("$share/g/t", 1).stuck();
            world.settle();
            a.publish("t", 1, "1");
            world.settle();
            ClusterClient other = world.box("n3").client(0, "b").subscribe("$share/g/t", 1);
            a.drop();
            world.settle();
            world.box("n1").shard(0).handOver();
            world.work(seed % 20);
            connect(node, true, 0);
            world.settle();
            world.pass(10_000);
            assertThat(other.news()).as("seed %d", seed).containsExactly("1");
        }
    }

    @Test
    void aClientWhoseWillWasPublishedWhileItsNodeStoodStillHasToConnectAgain() {
        ClusterClient witness = witness();
        ClusterClient a = connect("n1", false, 0);
        world.settle();
        world.pause("n1");
        world.pass(10_000);
        world.resume("n1");
        world.pass(10_000);
        assertThat(a.isClosed()).isTrue();
        assertThat(witness.news()).containsExactly("gone");

        ClusterClient back = connect("n1", false, 0);
        world.settle();
        back.drop();
        world.settle();
        assertThat(witness.news()).as("the will of the next connection").containsExactly("gone");
    }

    /** The node that dies is the client's own, or the one that it has just connected to. */
    @ParameterizedTest(name = "client is back elsewhere: {0}, node restarts: {1}")
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aWillSurvivesACrashAtAnyStepOfItsPublishing(boolean moves, boolean restarts) {
        for (int steps = 0; steps < 25; steps++) {
            world = new ClusterWorld(steps, 1, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
            ClusterClient witness = witness();
            ClusterClient a = connect("n1", false, 0);
            world.settle();
            if (moves) {
                world.kill("n1");
                new ClusterClient(world.box("n2").node, 0, "a").connect(100, 3_600, false, null);
            } else {
                a.drop();
            }
            world.work(steps);

            crash(moves ? "n2" : "n1", restarts);

            assertThat(witness.news()).as("after %d steps", steps).containsOnly("gone");
            assertThat(world.registries.values().values())
                    .noneMatch(each -> each.contains("claimed"));
        }
    }

    private void crash(String node, boolean restarts) {
        ClusterWorld.Box box = world.box(node);
        world.kill(node);
        if (restarts) {
            world.restart(node, box);
        }
        world.pass(restarts ? 10_000 : 40_000);
    }

    @Test
    void aWillSurvivesThePeerThatWasPublishingItForADeadNode() {
        world = new ClusterWorld(1, 1, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
        ClusterClient witness = witness();
        for (int i = 0; i < 20; i++) {
            new ClusterClient(world.box("n1").node, 0, "a" + i).connect(100, 0, true, will(0));
        }
        world.settle();
        world.links.cut("n2", "n3");
        world.box("n2").storing = false;
        world.kill("n1");
        world.pass(6_000);
        assertThat(witness.received).hasSizeBetween(1, 19);

        world.links.heal("n2", "n3");
        crash("n2", true);

        assertThat(witness.news()).hasSize(20);
    }

    /** A will that is published without a claim stays in the record, for any node to repeat. */
    @Test
    void aWillIsClaimedIfItsSessionExpiresWhileARestartedNodeRegistersIt() {
        for (int steps = 0; steps < 100; steps++) {
            world = new ClusterWorld(1, 1, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
            ClusterClient witness = witness();
            new ClusterClient(world.box("n1").node, 0, "a").connect(100, 1, false, will(0));
            world.settle();
            List<String> records = new ArrayList<>();
            world.registries.observe(change -> {
                if (change instanceof Registry.Change.Written(var entry)) {
                    records.add(entry.value());
                }
            });
            ClusterWorld.Box killed = world.box("n1");
            world.kill("n1");
            world.restart("n1", killed);
            world.work(steps);

            world.skip(1_100);
            world.pass(10_000);

            assertThat(witness.news()).as("after %d steps", steps).containsExactly("gone");
            assertThat(records)
                    .as("after %d steps", steps)
                    .anyMatch(record -> record.contains("claimed-by="));
        }
    }

    @Test
    void aWillThatNoPeerCouldPublishIsRefused() {
        byte[] properties =
                UserProperties.append(new byte[0], "n".repeat(40_000), "v".repeat(40_000));
        Will huge = new Will(TopicName.of("w"), new byte[60_000], 1, false, 0, -1, properties);

        ClusterClient a =
                new ClusterClient(world.box("n1").node, 0, "a").connect(100, 0, true, huge);
        world.settle();

        assertThat(a.connack.reasonCode()).isEqualTo(ReasonCode.PACKET_TOO_LARGE);
    }
}
